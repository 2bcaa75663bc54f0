#!/bin/sh
# Generates the passwords that docker-compose.yml needs, and writes them to .env, which Docker Compose
# reads. Existing values are kept.
set -eu
cd "$(dirname "$0")/.."
umask 077
touch .env
chmod 600 .env
[ -z "$(tail -c 1 .env)" ] || echo >>.env # its last line may have no end
for name in $(sed -n 's/.*\${\([A-Z_]*\):?.*/\1/p' docker-compose.yml | sort -u); do
    grep -q "^$name=" .env || echo "$name=$(od -A n -N 16 -t x1 /dev/urandom | tr -d ' \n')" >>.env
done
