/** Formats a share from 0 to 1 as a percentage. */

/** Gives up to three significant digits, so that a small share does not read as 0 %. */
export const percent = (share: number): string =>
  `${(share * 100).toLocaleString("en", { maximumSignificantDigits: 3 })} %`;

/** Gives no decimals, for a rough measurement such as the use of a core. */
export const wholePercent = (share: number): string => `${Math.round(share * 100)} %`;

/** Always gives one decimal, so that a column in the terminal lines up. */
export const alignedPercent = (share: number): string => `${(share * 100).toFixed(1)} %`;
