import { unreachableServer } from "../../../config/checks/common/unreachableServer";
import { editFix, removalFix, settingFix, textFix } from "../../../config/problems/fix";
import { formatValue, type Problem } from "../../../config/problems/problem";
import type { CoreSettings } from "../../../config/sections/settings";
import type { ValidParts } from "../../../config/sections/values/validParts";
import { minorDistance } from "../../../base/versions";
import { oldestKubernetes } from "./chart";
import { hostKeysOf, isSsh, keyscanCommand, repositoryUrl } from "./repository";
import type { Gitops } from "./schema";

const forms = "'https://host/owner/repo.git' or 'git@host:owner/repo.git'";

/** The path of a repository's web page in GitLab, GitHub or Forgejo. The match is that of the repository. */
const webPage =
  /^\/[^@]+?(?=\/-\/)|^\/[^/@]+\/[^/@]+(?=\/(tree|blob|src\/(branch|tag|commit))\/(?!.*\.git$))/;

/** The problem of a URL. It prints no text that can contain a credential. */
function urlProblem(section: string, text: string, url: URL | undefined): Problem | undefined {
  const path = `${section}.url`;
  const repository = webPage.exec(url?.pathname ?? "")?.[0];
  if (url?.protocol === "https:" && repository !== undefined) {
    return {
      path,
      message: "expected the address of a repository, got that of a web page",
      ...editFix(
        `set url to ${url.origin}${repository}.git, and select the directory with branch and path`,
      ),
    };
  }
  const hasUser = url !== undefined && !isSsh(url) && url.username !== "";
  if (hasUser || (url !== undefined && url.password + url.search !== "")) {
    return {
      path,
      message: "expected a URL without credentials and query, got one with them (not shown)",
      ...editFix(
        section === "gitops"
          ? "remove them from the URL; for a private HTTPS repository, set hybrid:gitops.username and the secret hybrid:gitopsToken"
          : "remove them from the URL; for a private repository, use its SSH address",
      ),
    };
  }
  const isSupported = url?.protocol === "https:" || url?.protocol === "ssh:";
  // A password with a slash ends up in the path.
  const hasPath = isSupported && /^\/[^@]+$/.test(url.pathname);
  if (hasPath && url.hash === "") return undefined;
  const mayHaveSecret = /[@?]/.test(text.replace(/^(ssh:\/\/)?git@/, ""));
  const got = mayHaveSecret ? "another text (not shown)" : formatValue(text);
  return {
    path,
    message: `expected ${forms}, got ${got}`,
    ...editFix("use the HTTPS or SSH address with which you clone the repository"),
  };
}

const unused = (path: string, protocol: string): Problem => ({
  path,
  message: `has no effect, because the URL uses ${protocol}`,
  ...removalFix(path),
});

const userWithPassword: Problem = {
  path: "gitops.username",
  message: "expected a user name such as 'git', got a text with a colon or a space (not shown)",
  ...editFix("keep only the name; the token belongs in the secret hybrid:gitopsToken"),
};

/** Checks the URL of a repository with its host key or user. @param section the path of these keys */
export function accessProblems(
  { url: text, hostKey, username }: ValidParts<Pick<Gitops, "url" | "hostKey" | "username">>,
  section = "gitops",
): readonly Problem[] {
  if (text === undefined) return [];
  const url = repositoryUrl(text);
  const problem = urlProblem(section, text, url);
  if (problem !== undefined || url === undefined) return problem ? [problem] : [];
  if (!isSsh(url)) {
    return [
      ...(hostKey === undefined ? [] : [unused(`${section}.hostKey`, "HTTPS")]),
      ...(/[\s:]/.test(username ?? "") ? [userWithPassword] : []),
    ];
  }
  const problems = username === undefined ? [] : [unused(`${section}.username`, "SSH")];
  if (hostKeysOf(hostKey ?? "").length > 0) return problems;
  // The text is not printed, because it may be a private key.
  const got = hostKey === undefined ? "nothing" : "a text without a key, or with an incomplete one";
  return problems.concat({
    path: `${section}.hostKey`,
    message: `expected the public host keys of ${url.hostname}, got ${got}`,
    ...editFix(`set hostKey to a line of the output of: ${keyscanCommand(url)}`),
  });
}

/** `origin/main` is the name of a branch in a clone. @param section the path of the map with the key */
export function branchProblems(branch: string | undefined, section = "gitops"): readonly Problem[] {
  const [, meant] = /^(?:remotes\/)?(?:origin|upstream)\/(.+)/.exec(branch ?? "") ?? [];
  if (meant === undefined) return [];
  const path = `${section}.branch`;
  const message = `expected the name of a branch on the server, got ${formatValue(branch)}, which begins with a remote of your clone`;
  return [{ path, message, ...settingFix(path, meant), isWarning: true }];
}

export function checkGitops(
  own: ValidParts<Gitops>,
  core: ValidParts<CoreSettings>,
): readonly Problem[] {
  const host = own.url === undefined ? undefined : repositoryUrl(own.url)?.hostname;
  const problems = [
    ...accessProblems(own),
    ...branchProblems(own.branch),
    ...unreachableServer("gitops.url", host, core, { name: "Flux" }),
  ];
  const version = core.cluster?.kubernetesVersion;
  if (version === undefined || minorDistance(oldestKubernetes, version) >= 0) return problems;
  return problems.concat({
    path: "gitops",
    message: `needs Kubernetes ${oldestKubernetes} or newer, got ${version}`,
    ...textFix(
      "upgrade Kubernetes before you add this section (docs/operate/operations.md#upgrade-talos-and-kubernetes)",
    ),
  });
}
