import { keyDirectories, minKeyLength } from "./keyScript";

/** Header with the id of the authenticated client, such as `clients/alice`. Empty for other clients. */
export const clientIdHeader = "X-Client-Id";

/**
 * Template function that reads a file. Caddy before 2.7 has only `include`, which also evaluates the
 * file.
 */
export type FileReader = "readFile" | "include";

/**
 * Caddy template that sets `clientIdHeader` for the API key of a request. It reads the same key files as
 * `keyScript`, with every request.
 *
 * It compares hashes that contain a random nonce, and always all keys, so the response time reveals
 * nothing about them.
 */
export const keyTemplate = (reader: FileReader): string =>
  [
    `{{ $nonce := randAlphaNum 32 }}{{ $found := "" }}{{ $key := "" }}`,
    `{{ $bearers := .Req.Header.Values "Authorization" }}{{ $apiKeys := .Req.Header.Values "X-Api-Key" }}`,
    // If a request has both headers, they must contain the same key.
    `{{ range $bearers }}{{ $key = regexReplaceAll "^(?i:bearer) +([^ ,\\t]+)$" . "$1" }}`,
    `{{ if eq $key . }}{{ $key = "" }}{{ end }}{{ end }}`,
    `{{ if not $bearers }}{{ range $apiKeys }}{{ $key = . }}{{ end }}{{ end }}`,
    `{{ $presented := $key }}{{ range $apiKeys }}{{ if ne . $presented }}{{ $key = "" }}{{ end }}{{ end }}`,
    `{{ if or (gt (len $bearers) 1) (gt (len $apiKeys) 1) (lt (len $key) ${String(minKeyLength)}) }}{{ $key = "" }}{{ end }}`,
    `{{ if $key }}{{ $wanted := sha256sum (print $nonce (sha256sum $key)) }}`,
    `{{ range $role := list ${Object.values(keyDirectories)
      .map((role) => JSON.stringify(role))
      .join(" ")} }}`,
    `{{ range $name := listFiles (print "/" $role) }}{{ if regexMatch "^[A-Za-z0-9][A-Za-z0-9._-]*$" $name }}`,
    `{{ range $line := splitList "\\n" (${reader} (print "/" $role "/" $name)) }}`,
    `{{ $text := trim $line }}{{ $digest := "" }}`,
    `{{ if regexMatch "^sha256:[0-9a-f]{64}$" $text }}{{ $digest = trimPrefix "sha256:" $text }}`,
    `{{ else if ge (len $text) ${String(minKeyLength)} }}{{ $digest = sha256sum $text }}{{ end }}`,
    `{{ if eq $wanted (sha256sum (print $nonce $digest)) }}{{ $found = print $role "/" $name }}{{ end }}`,
    `{{ end }}{{ end }}{{ end }}{{ end }}{{ end }}{{ .RespHeader.Set "${clientIdHeader}" $found }}`,
  ].join("");
