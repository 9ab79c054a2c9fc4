import { z } from "zod";

/** Has the runner, with its tokens for GitLab and Kubernetes. Also the name of its objects. */
export const runnerNamespace = "gitlab-runner";
/** Has the pods of the jobs. */
export const jobsNamespace = "gitlab-jobs";

export const gitlabCiSchema = z
  .strictObject({
    jobs: z.int().min(1).max(50).default(2).describe("Number of jobs that run at the same time."),
    memoryMiB: z
      .int()
      .min(128)
      .max(65_536)
      .default(1_024)
      .describe("Memory request of one job. Its limit is twice as high."),
    diskGiB: z
      .int()
      .min(1)
      .max(1_000)
      .default(20)
      .describe("What one job may write to the system disk of its node."),
  })
  .describe("The runner of the ready-made GitLab (docs/features/gitops.md#gitlab-ci).");

export type GitlabCi = z.infer<typeof gitlabCiSchema>;

export const appKeys = {
  runner: z
    .boolean()
    .optional()
    .describe(
      "With `use: gitlab`, `true` runs its CI jobs in the cluster (docs/features/gitops.md#gitlab-ci). Default: false.",
    ),
  registry: z
    .boolean()
    .optional()
    .describe(
      "With `use: gitlab`, `true` serves its container registry at its host name. Default: the value of `runner`.",
    ),
};

export type CiKeys = z.infer<z.ZodObject<typeof appKeys>>;
