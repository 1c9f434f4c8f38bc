#!/bin/sh
# Certificates for mutual TLS between the nodes of a cluster.
#
#   deploy/certificates.sh FOLDER HOST…
#
# HOST: a machine as cluster.yaml names it, or several names of one machine with commas between them. Makes an authority
# in FOLDER unless one is there, and FOLDER/HOST/ (the first name) with ca.pem, node.pem and node.key: what belongs onto
# that machine. FOLDER/ca.key stays where it is: anyone who has it can join.
set -eu

days=3650
# Node refuses a certificate that spells out its curve's parameters. The openssl of macOS is LibreSSL 3.3, which does that by
# default (LibreSSL 3.3.6: EC_GROUP_new in ec_lib.c).
curve="-pkeyopt ec_paramgen_curve:prime256v1 -pkeyopt ec_param_enc:named_curve"

if [ $# -lt 2 ]; then
  echo "usage: $0 FOLDER HOST…" >&2
  exit 2
fi
folder=$1
shift
umask 077
mkdir -p "$folder"

if [ ! -e "$folder/ca.key" ]; then
  openssl req -x509 -newkey ec $curve -nodes -days $days \
    -subj "/CN=paxbench cluster" -addext "basicConstraints=critical,CA:TRUE" -addext "keyUsage=critical,keyCertSign" \
    -keyout "$folder/ca.key" -out "$folder/ca.pem" 2>/dev/null
fi

# "10.0.0.1,a.example" → "IP:10.0.0.1,DNS:a.example"
alternatives() {
  echo "$1" | tr ',' '\n' | sed -E -e 's/^([0-9]+(\.[0-9]+){3}|.*:.*)$/IP:\1/' -e t -e 's/^/DNS:/' | paste -sd, -
}

for names in "$@"; do
  host=${names%%,*}
  to="$folder/$host"
  mkdir -p "$to"
  openssl req -new -newkey ec $curve -nodes -subj "/CN=$host" \
    -keyout "$to/node.key" -out "$to/node.csr" 2>/dev/null
  printf 'subjectAltName=%s\nextendedKeyUsage=serverAuth,clientAuth\nbasicConstraints=critical,CA:FALSE\n' "$(alternatives "$names")" > "$to/extensions"
  # LibreSSL would sign with SHA-1, which Node refuses, and fail for lack of a serial number (LibreSSL 3.3.6: ec_pkey_ctrl in
  # ec_ameth.c, and x509_load_serial in x509.c).
  openssl x509 -req -in "$to/node.csr" -CA "$folder/ca.pem" -CAkey "$folder/ca.key" -days $days \
    -sha256 -set_serial "0x$(openssl rand -hex 16)" -extfile "$to/extensions" -out "$to/node.pem" 2>/dev/null
  rm "$to/node.csr" "$to/extensions"
  cp "$folder/ca.pem" "$to/ca.pem"
  echo "$to"
done
