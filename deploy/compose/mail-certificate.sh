#!/bin/sh
# Makes the mail catcher's key and self-signed certificate, unless they exist.
set -eu
cd /etc/mail
[ ! -e trusted/mail.pem ] || exit 0
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj /CN=mail \
    -addext subjectAltName=DNS:mail -addext basicConstraints=critical,CA:FALSE -keyout mail.key -out mail.pem
mkdir -p trusted
mv mail.pem trusted/
