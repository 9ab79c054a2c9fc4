/** A group or a user of GitLab. */
export interface GitlabGroup {
  /** Such as `https://gitlab.com`. It is the issuer of the ID tokens of jobs. */
  readonly origin: string;
  /** Such as `peers/alice`. It is the claim `namespace_path` of the jobs of its projects. */
  readonly path: string;
}

/** Reads the URL of a group, or its path on gitlab.com. Undefined if the text is neither. */
export function gitlabGroupOf(text: string): GitlabGroup | undefined {
  // A path whose first part has a dot is more likely a URL without its scheme.
  if (/^[^/:]*\./.test(text)) return undefined;
  const url = URL.parse(text, "https://gitlab.com");
  if (url?.protocol !== "https:" || url.username + url.password + url.search !== "")
    return undefined;
  const path = url.pathname.replace(/^\/(groups\/)?/, "").replace(/\/$/, "");
  return /^\w[\w.-]*(\/\w[\w.-]*)*$/.test(path) ? { origin: url.origin, path } : undefined;
}
