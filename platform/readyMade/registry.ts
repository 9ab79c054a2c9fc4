import { registry as settings } from "../../catalog/registry";
import type { ReadyMade } from "./entry";

export const registry: ReadyMade = {
  title: "CNCF Distribution",
  purpose: "container images, and a cache for the nodes",
  repositories: ["docker.io/library/registry"],
  releasedTogether: settings.containers.map(({ name }) => name),
  lanObstacle: () => "needs HTTPS and a lasting host name: nodes pull by that name",
  firstLogin: {
    note: "The user is admin. Its password is the stack output registryPassword: docs/applications/ready-made.md#your-images.",
  },
  tested: "2.8.2: push, pull, the caches",
  limits: () => ({
    files: {
      "/etc/(distribution|docker/registry)/config.yml": "it reads /etc/distribution/registry.json",
    },
    data: "REGISTRY_STORAGE_FILESYSTEM_ROOTDIRECTORY",
  }),
  settings: () => settings,
};
