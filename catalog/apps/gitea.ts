import type { EntryFacts, ReadyMade } from "./entry";

/** At each start, the image writes the variables `GITEA__…` to app.ini, and exits if it cannot. */
const hasOwnIni = ({ files }: EntryFacts): boolean =>
  files.some((path) => path.endsWith("/app.ini"));

const variables = ({ hostname }: EntryFacts): Record<string, string> => ({
  // The installer would make its first visitor the administrator.
  GITEA__security__INSTALL_LOCK: "true",
  // As the installer does. Only a new app.ini takes this variable.
  LFS_START_SERVER: "true",
  GITEA__service__DISABLE_REGISTRATION: "true",
  // A second way to register, which the installer has switched on.
  GITEA__openid__ENABLE_OPENID_SIGNUP: "false",
  ...(hostname !== undefined && {
    GITEA__server__ROOT_URL: `https://${hostname}/`,
    GITEA__server__DOMAIN: hostname,
    GITEA__server__SSH_DOMAIN: hostname,
  }),
});

export const gitea: ReadyMade = {
  title: "Gitea",
  purpose: "Git hosting",
  repositories: ["docker.gitea.com/gitea", "docker.io/gitea/gitea"],
  volumesAreReplaced: true,
  settings: (facts) => ({
    image: "docker.gitea.com/gitea:1.27.3-rootless",
    site: "home",
    port: 3000,
    env: hasOwnIni(facts) ? {} : variables(facts),
    volumes: { "/var/lib/gitea": 20, "/etc/gitea": 1 },
    user: 1000,
    memoryMiB: 256,
    memoryLimitMiB: 1024,
    health: "/api/healthz",
  }),
};
