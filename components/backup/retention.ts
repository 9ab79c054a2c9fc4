/**
 * A program of jq that prints the ids of expired snapshots. Its input is `{own, old}`: the snapshots of a repository,
 * and of the one that 0.3.0 wrote for the same name, each with `stored`, the time of its upload. `$days` is the retention.
 * Each line is `own <id>` or `old <id>`.
 *
 * A client chooses the time, host and paths of a snapshot, but not the time of its upload. A snapshot expires once a
 * later one of the same host and paths was uploaded `$days` before the newest backup. So the last backup of everything
 * stays, and no snapshot that a client adds removes another within `$days`. A snapshot that was dated after its upload
 * replaces none. One of a host `before-…` only undoes a restore: it replaces none, and any backup replaces it.
 */
export const expiredSnapshots = `
def seconds:
  (.[0:19] + "Z" | fromdate) - (capture("(?<h>[+-][0-9]{2}):(?<m>[0-9]{2})$") // {h: "+0", m: "0"}
    | (.h[0:1] + "1" | ltrimstr("+") | tonumber) * ((.h[1:] | tonumber) * 3600 + (.m | tonumber) * 60));
[to_entries[] | .key as $repository | .value[]
  | (.stored | seconds) as $stored | ((try (.time | seconds)) // infinite) as $dated
  | (.hostname // "" | startswith("before-")) as $undoes
  | {$repository, id, $stored, $undoes, time: ([$dated, $stored] | min),
     series: ([.hostname, .paths] | tojson), counts: ($dated <= $stored + 3600 and ($undoes | not))}] as $all
| ([$all[] | select(.counts and .repository == "own") | .time] | max // empty | . - $days * 86400) as $limit
| (reduce ($all[] | select(.counts and .stored <= $limit)) as $one ({};
    .[$one.series] = ([.[$one.series], $one.time] | max))) as $replaced
| $all[]
| select(.time < (if .undoes then [$replaced[]] | max else $replaced[.series] end))
| "\\(.repository) \\(.id)"
`;
