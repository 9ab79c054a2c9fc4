import { z } from "zod";
import { dnsName } from "../../../config/sections/values/formats";

/** No way out of the repository, and no manifest. */
const directory = /^(?!(.*\/)?\.\.(\/|$)|.*\.ya?ml$)[^\\\n]+$/;
/** The rules of `git check-ref-format --branch`, and no other reference, such as a tag. */
const branchName =
  /^(?![-/]|refs\/|.*(\.\.|\/\/|@\{|\.lock(\/|$)|[/.]$)|(.*\/)?\.)[^\s\p{Cc}~^:?*[\\]+$/u;

export const gitopsSchema = z
  .strictObject({
    // `check.ts` checks the form of `url` and `username`: a message of the schema would print a password in them.
    url: z
      .string()
      .trim()
      .describe("The repository: `https://host/owner/repo.git`, or `git@host:owner/repo.git`."),
    branch: z
      .string()
      .overwrite((text) => text.replace(/^refs\/heads\//, ""))
      .regex(branchName, "a branch such as 'main'")
      .default("main")
      .describe("The branch that Flux applies."),
    path: z
      .string()
      .trim()
      .regex(directory, "a directory in the repository, such as 'cluster'")
      .default(".")
      .describe("The directory that Flux applies."),
    hostKey: z
      .string()
      .optional()
      .describe(
        "Required with SSH. The public keys of the Git server, as `ssh-keyscan` prints them.",
      ),
    username: z
      .string()
      .trim()
      .min(1)
      .optional()
      .describe(
        "User of a private HTTPS repository. Its token is the secret `hybrid:gitopsToken`.",
      ),
    site: z
      .enum(["vps", "home"])
      .optional()
      .describe(
        "The value of `${site}`. Default: `home` if a home node runs workloads, else `vps`.",
      ),
    domain: dnsName
      .optional()
      .describe("The value of `${domain}`. Default: the first zone of `hybrid:dns`."),
    sharedClaims: z
      .int()
      .min(0)
      .max(100)
      .default(10)
      .describe(
        "How many claims of the class `shared` can bind, if `hybrid:sharedStorage` is set.",
      ),
  })
  .describe("Flux applies a Git repository (docs/features/gitops.md).");

export type Gitops = z.infer<typeof gitopsSchema>;
