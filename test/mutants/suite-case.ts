/** Runs one case of the conformance suite on the code that this thread has loaded. */
import { protocolSuite } from "paxbench/testing";

/** Throws if the case whose name has this ending fails. */
export const runSuiteCase = async (protocol: string, ending: string): Promise<void> => {
  const cases = await protocolSuite(protocol);
  await cases.find(({ name }) => name.endsWith(ending))!.run();
};
