#!/bin/sh
# Creates the empty database ${DATABASE_NAME}_new, with the owner, locale, privileges, settings and
# schemas of a backup. It changes no other database. docs/how-to/backup-and-restore.md#restore has all steps.
#
# Usage: DATABASE_NAME=component sh prepare-restore.sh component.dump
# The variables of psql, such as PGHOST, name the server. The script writes its files into the
# working folder. The next step needs objects.list, the rest of the backup's contents.
set -eu
backup=${1:?Give the file of the backup.}
: "${DATABASE_NAME:?Set it to the name of the database that was backed up.}"
umask 077
pg_restore --create --list "$backup" >all.list

# Stop if this is the backup of another database.
name=$(sed -n 's/^; *dbname: //p' all.list)
[ "$name" = "$DATABASE_NAME" ] || { echo "This is a backup of $name, not of $DATABASE_NAME."; exit 1; }

# List the database and its schemas for this script, and the rest for the restore itself.
awk '
  BEGIN { printf "" >"schemas.list" }
  { schema = $0; sub(/.* SCHEMA (- )?/, "", schema); gsub(/"/, "", schema) }
  / SCHEMA - | - DATABASE / { seen[schema] = 1; print >"schemas.list"; next }
  # A grant on any other schema has to wait for the extension that creates it.
  / ACL - SCHEMA / && (seen[schema] || schema ~ /^public /) { print >"schemas.list"; next }
  !/ COMMENT - EXTENSION / { print >"objects.list" }
' all.list

# Turn the first list into SQL, and replace the name of the database with a variable.
pg_restore --create --use-list=schemas.list --file=old.sql "$backup"
sed -E '
  /^(CREATE|ALTER|COMMENT|SECURITY|GRANT|REVOKE) /s/DATABASE ("[^"]*"|[^ ]+)/DATABASE :"name"/
  s/^\\connect .*/\\connect :"name"/
' old.sql >new.sql

# Create the new database.
psql --set=ON_ERROR_STOP=1 --set=name="${DATABASE_NAME}_new" --file=new.sql
