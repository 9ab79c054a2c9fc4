/** The day on which the advisories of each group of pins were last read: docs/development/versions.md. */
export const pinsChecked = {
  /** `platform/readyMade/`, the registry, and GitLab's runner and agent. */
  applications: "2026-12-29",
  /** All other images and charts, Talos and Kubernetes. */
  platform: "2026-12-29",
  /** Node.js, and the tools that `hybrid` installs. */
  workstation: "2026-12-31",
  /** The certificate authorities that those programs and the images trust. */
  roots: "2026-12-31",
} as const;
