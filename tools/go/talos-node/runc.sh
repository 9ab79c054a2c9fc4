#!/bin/sh
# runc of a node in container mode. It first adapts the bundle of a new container to a user namespace, and mounts the
# node's /usr, so that an image needs only links.
set -eu
adapt='
  if .process.oomScoreAdj < 0 then .process.oomScoreAdj = 0 end
  | (.mounts[] | select(.source | IN("/dev", "/sys", "/sys/fs/cgroup")).options[] | select(. == "bind")) = "rbind"
  | if .root.path == "rootfs" then .mounts |= [{type: "bind", source: "/usr", destination: "/usr", options: ["rbind", "ro"]}] + . end'
previous=
for argument; do
  if [ "$previous" = --bundle ]; then
    adapted=$(jq "$adapt" "$argument/config.json")
    printf '%s\n' "$adapted" >"$argument/config.json"
  fi
  previous=$argument
done
exec /usr/libexec/runc "$@"
