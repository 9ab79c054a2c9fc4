#!/bin/bash
# The command of a Galera pod. After a crash, only InnoDB has the node's position, and the image does not recover it.
# A node that starts without its position discards it, and the newest copy can no longer be found.
# docs/runbooks/dns-database.md reads the printed line, and creates the file `bootstrap`.

trap 'exit 143' TERM
data=__DATA__
position=
# The UUID is zero during a full state transfer. A node that was once the only member then still has the flag
# safe_to_bootstrap, and a cluster that starts from it overwrites the data of the other nodes.
if grep -qs '^uuid: *0[0-]*$' "$data/grastate.dat"; then
  sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 0/' "$data/grastate.dat"
fi
if grep -qs '^uuid: *[0-]*[1-9a-f]' "$data/grastate.dat"; then
  position=$(mariadbd --wsrep-recover --disable-log-error 2>&1 |
    sed -n 's/.*WSREP: Recovered position: \(.*:[0-9]\)/\1/p')
fi
echo "Galera position: ${position:-unknown}"
# The file counts once, and only with data: the other nodes copy the first one.
if rm "$data/bootstrap" 2>/dev/null && [ -n "$position" ]; then
  sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$data/grastate.dat"
  set -- --wsrep-new-cluster
fi
exec docker-entrypoint.sh mariadbd ${position:+"--wsrep-start-position=$position"} "$@"
