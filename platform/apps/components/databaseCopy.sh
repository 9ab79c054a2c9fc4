#!/bin/sh
# Copies each data directory of one database server as it is at one moment, in the form of consistentCopies.ts.
# The server recovers from such a copy as after a power failure. Runs in the server's image, with dash, bash or BusyBox.
# Arguments: id, `postgres` or `mysql`, host, port, and the directories to search.

id=$1 engine=$2 host=$3 port=$4
shift 4
export LC_ALL=C HOME=/tmp
fail() { echo "$1" >&2; exit 1; }

# Prints the first of these variables that is set, or the file that it names.
setting() {
  for variable; do
    value='' file=''
    eval "value=\${$variable} file=\${${variable}_FILE:-\$FILE__$variable}"
    [ -z "$file" ] || value=$(cat "$file")
    [ -z "$value" ] || break
  done
  printf '%s' "$value"
}

# Runs `find` on all but text logs, and what a starting server creates again. A running server deletes files at any time.
search() {
  find . \( -path ./lost+found -o -path './pg_replslot/*' -o -path './pg_stat_tmp/*' -o -name 'pgsql_tmp*' \
    -o -path ./postmaster.pid -o -path ./ibtmp1 -o -path './#innodb_temp/*' -o -name '*-slow.log' -o -name '*.err' \) \
    -prune -o "$@" 2>"$work/errors" | sort
  ! grep -v 'No such file' "$work/errors" >&2
}

# Writes one line for each file, which changes with the file.
list() { search \( -type f -o -type l \) -exec stat -c '%i:%s:%Z %n' {} + >"$work/$1"; }

# Writes to `chosen` the lines of these lists that occur once (-u), or more often (-d).
choose() { (cd "$work" && option=$1 && shift && sort "$@" >merged && uniq "$option" merged >chosen); }

# Makes the copy have the files of a list. `copied` lists those that it has.
update() {
  choose -u copied "$1" "$1"
  while read -r _ file; do rm -f "$copy/$file"; done <"$work/chosen"
  find "$copy" -depth -type d -exec rmdir {} + 2>/dev/null || :
  search -type d -exec stat -c '%n %u:%g:%a' {} + >"$work/directories"
  while read -r line; do
    directory=$copy/${line% *} status=${line##* }
    mkdir -p "$directory"
    chown "${status%:*}" "$directory" 2>/dev/null || :
    chmod "${status##*:}" "$directory"
  done <"$work/directories"
  choose -u "$1" copied copied
  while read -r _ file; do cp -pP "$file" "$copy/$file" || [ ! -e "$file" ]; done <"$work/chosen"
  cp "$work/$1" "$work/copied"
}

# Copies the files that rest, and sets `settled` if that was all of them from start to end. The pause is longer than
# a step of the file times, and than a write that has begun.
settle() {
  list before
  sleep 2
  list now
  choose -d before now
  mv "$work/chosen" "$work/resting"
  update resting
  list now
  choose -u copied now
  settled=yes
  [ ! -s "$work/chosen" ] || settled=
}

# Starts a client for `ask`. Its session ends with this script, and with it the server's lock or backup mode.
connect() {
  mkfifo "$work/questions" "$work/answers"
  "$@" <"$work/questions" >"$work/answers" &
  exec 3>"$work/questions" 4<"$work/answers"
}
ask() {
  printf '%s\n' "$1" >&3
  read -r answer <&4 || fail "$advice"
}

# PostgreSQL's low-level base backup. The images' pg_hba.conf refuses pg_basebackup from another pod.
copy_postgres() {
  PGUSER=$(setting POSTGRES_USER | grep . || echo postgres) PGPASSWORD=$(setting POSTGRES_PASSWORD)
  export PGUSER PGPASSWORD PGCONNECT_TIMEOUT=20
  advice="POSTGRES_USER must be a superuser who can connect from another pod with POSTGRES_PASSWORD"
  start="pg_backup_start('hybrid', true)" stop="pg_backup_stop(false)"
  [ "$(cut -d . -f 1 PG_VERSION)" -ge 15 ] || start="pg_start_backup('hybrid', true, false)" stop="pg_stop_backup(false, false)"
  connect timeout __LIMIT_SECONDS__ psql -qAtXw -v ON_ERROR_STOP=1 -h "$host" -p "$port" -d template1
  ask "SET statement_timeout = 0; SELECT system_identifier FROM pg_control_system();"
  [ "$answer" = "$(od -An -td8 -N8 global/pg_control | tr -d ' ')" ] || fail "port $port belongs to another server"
  # The slot keeps the log from the start of the backup.
  ask "SELECT pg_create_physical_replication_slot('hybrid_' || pg_backend_pid(), true, true);"
  ask "SELECT pg_walfile_name($start);"
  first=$answer
  list now
  grep -vE ' \./pg_wal/[0-9A-F]{24}$' "$work/now" >"$work/data"
  update data
  ask "SELECT pg_walfile_name(lsn) AS last, rtrim(labelfile, chr(10)) AS label FROM $stop \\gset
    SELECT :'label' \\g '$copy/backup_label'
    SELECT string_agg(name, ' ') FROM pg_ls_waldir() WHERE length(name) = 24 AND name COLLATE \"C\" BETWEEN '$first' AND :'last';"
  for segment in $answer "$first"; do cp -p "pg_wal/$segment" "$copy/pg_wal/"; done
  chown "$(stat -c %u:%g PG_VERSION)" "$copy/backup_label" 2>/dev/null || :
}

client() {
  MYSQL_PWD=$password timeout __LIMIT_SECONDS__ "$(command -v mariadb || command -v mysql)" --no-defaults \
    --loose-skip-ssl-verify-server-cert --connect-timeout=20 --unbuffered -NBr -h "$host" -P "$port" -u "$user" "$@"
}

# Holds the writers back until the files rest. The lock only leads there: `settle` is the proof.
copy_mysql() {
  advice="root, or MYSQL_USER for all tables that change, must be able to connect from another pod and to lock them"
  user=root password=$(setting MARIADB_ROOT_PASSWORD MYSQL_ROOT_PASSWORD) lock="FLUSH TABLES WITH READ LOCK"
  if ! client -e "DO 1"; then
    user=$(setting MARIADB_USER MYSQL_USER) password=$(setting MARIADB_PASSWORD MYSQL_PASSWORD)
    [ -n "$user" ] || fail "$advice"
    client -e "SELECT CONCAT('\`', table_schema, '\`.\`', REPLACE(table_name, '\`', '\`\`'), '\` READ') FROM information_schema.tables
      WHERE table_type <> 'VIEW' AND table_schema NOT IN ('information_schema', 'performance_schema', 'mysql', 'sys')" >"$work/tables" ||
      fail "$advice"
    lock="LOCK TABLES $(tr '\n' , <"$work/tables" | sed 's/,$//')"
  fi
  connect client
  # After wait_timeout the server ends the lock, also if this pod hangs.
  ask "SET lock_wait_timeout = 60, wait_timeout = 600; $lock; SELECT 1;"
  for _ in $(seq 60); do
    settle
    [ -z "$settled" ] || return 0
  done
  fail "its files kept changing under the lock; $advice"
}

copy_directory() {
  cd "$live"
  outside="expected its log and all its tables within this directory"
  [ -z "$(search \( -type l -o -name '*.isl' \) ! -name '*.sock' ! -name '*.pem' ! -name '*.conf' -print)" ] || fail "$outside"
  [ -n "$(search \( -path './pg_wal/0*' -o -name 'ib_logfile0' -o -name '#ib_redo*' \) -print)" ] ||
    { [ "$engine" = mysql ] && [ ! -e ibdata1 ]; } || fail "$outside"
  # The kubelet evicts pods from a disk with less than 15 % of free space.
  size=$(du -sk . 2>/dev/null | cut -f 1)
  df -Pk __COPIES__ | tail -n 1 | { read -r _ _ used free _ && [ $((free - size)) -gt $(((used + free) * 15 / 100)) ]; } ||
    fail "the system disk of the node has no room for a copy of $((size / 1024)) MiB"
  : >"$work/copied"
  settle
  [ -n "$settled" ] || "copy_$engine"
}

data_directories() {
  case $engine in
    postgres) find "$@" -maxdepth 6 -path '*/global/pg_control' | sed 's,/global/pg_control$,,' ;;
    *) find "$@" -maxdepth 5 \( -name ibdata1 -o -name aria_log_control \) | sed 's,/[^/]*$,,' ;;
  esac 2>/dev/null | sort -u
}

# A refused login is an answer too. The errors of a MySQL server have the numbers from 1000, those of its client from 2000.
server_answers() {
  case $engine in
    postgres) pg_isready -q -t 20 -h "$host" -p "$port" -U postgres || [ $? = 1 ] ;;
    *) user=root password='' && client -e "SELECT 1" 2>&1 | grep -qE '^1$|ERROR 1|: 1[0-9]{3} - ' ;;
  esac
}

if ! command -v find >/dev/null; then
  echo "$*: the image of the server lacks the program find" >>__COPIES__/failed
# The second search sees the data of a server that has started since the first.
elif __NEEDS_DATA__ && [ -z "$(data_directories "$@")" ] && server_answers && [ -z "$(data_directories "$@")" ]; then
  echo "$*: expected the data directory of the server on port $port, got none that is readable. This backup lacks the database," \
    "and the next restart can lose it. Fix: save a dump first (docs/applications/volume-databases.md#a-database-outside-its-volume)" >>__COPIES__/failed
fi
data_directories "$@" | while IFS= read -r live; do
  # An earlier step has a copy of it.
  cut -d ' ' -f 2- __COPIES__/index 2>/dev/null | grep -qxF "$live" && continue
  work=$(mktemp -d) number=$((${number:-0} + 1))
  copy=__COPIES__/$id-$number/${live##*/}
  # In a condition, the shell would ignore `set -e`.
  (set -e; copy_directory) >"$work/log" 2>&1 </dev/null
  case $? in
    0) printf '%s %s\n' "$id-$number" "$live" >>__COPIES__/index ;;
    *)
      rm -rf "${copy%/*}"
      { printf '%s:\n' "$live"; tail -n 5 "$work/log"; } >>__COPIES__/failed
      ;;
  esac
done
