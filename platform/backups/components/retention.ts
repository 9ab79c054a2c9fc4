import { failedRun, snapshotTags } from "./series";
import { copyDirectory } from "./snapshotScripts";
import { diskOfUntagged } from "../../../migrations/backups/untaggedSnapshots";

/**
 * A program of jq that prints the ids of expired snapshots. Its input is `{own, old}`: the snapshots of a repository,
 * and those that `use_old_repository` opens for it, each with `stored`, the time of its upload. `$days` is the retention.
 * Each line is `own <id>` or `old <id>`.
 *
 * A snapshot expires once each of its disks has a successor: a later snapshot of that disk, with the same host and
 * paths, that was uploaded `$days` before the newest backup. The path of a claim's copies does not count. A client chooses all of a snapshot but the time of its
 * upload. So no snapshot that a client adds removes another within `$days`.
 *
 * These snapshots succeed none: that of a failed run, a repaired one, one that was dated after its upload, and one of
 * a host `before-…`, which undoes a restore and takes a successor of any host. The record of a failed run outlasts the
 * snapshot of that run. A copy, which has `original`, was uploaded out of order.
 */
export const expiredSnapshots = `
def seconds:
  (.[0:19] + "Z" | fromdate) - (capture("(?<h>[+-][0-9]{2}):(?<m>[0-9]{2})$") // {h: "+0", m: "0"}
    | (.h[0:1] + "1" | ltrimstr("+") | tonumber) * ((.h[1:] | tonumber) * 3600 + (.m | tonumber) * 60));
def tags($start): .tags[]? | select(startswith($start));
def names($host): ((.paths // []) - ["${copyDirectory}"]) as $paths | .disks[] | [$host, $paths, .] | tojson;
[.own[] | select(any(.tags[]?; . == "${failedRun}")) | tags("${snapshotTags.run}")] as $failed
| [to_entries[] | .key as $repository | .value[]
  | (.stored | seconds) as $stored | ((try (.time | seconds)) // infinite) as $dated
  | (.hostname // "" | startswith("before-")) as $undoes | [tags("${snapshotTags.run}")][0] as $run
  | {$repository, id, paths, original, $stored, $run, time: ([$dated, $stored] | min),
     host: (if $undoes then null else .hostname // "" end), isRecord: ($run != null and .hostname == "${failedRun}"),
     disks: [${diskOfUntagged}, tags("${snapshotTags.disk}")],
     counts: ($dated <= $stored + 3600 and ($undoes or any(.tags[]?; IN("repaired", $failed[])) | not))}] as $all
| ([$all[] | select(.counts and .repository == "own") | .time] | max // empty | . - $days * 86400) as $limit
| (reduce ($all[] | select(.counts and .stored <= $limit) | {name: names(.host, null), time, stored}) as $one ({};
    .[$one.name] |= {time: ([.time, $one.time] | max), stored: ([.stored, $one.stored] | max)})) as $successors
| $all[] | . as $one
| select(if .isRecord then .stored <= $limit and all($all[]; .isRecord or .run != $one.run)
    else all($successors[names(.host)]; $one.time < .time and ($one.original != null or $one.stored < .stored)) end)
| "\\(.repository) \\(.id)"
`;
