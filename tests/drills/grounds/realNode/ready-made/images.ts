import type { Image } from "../images";
import { imageOf, versionOf } from "./deployment";

/** As the image: a new app.ini takes two plain variables, and each start writes the variables `GITEA__…` to it. */
const giteaSetup = String.raw`#!/bin/sh -e
mkdir -p "$HOME" "$GITEA_CUSTOM"
[ -f /etc/gitea/app.ini ] || printf '%s\n' 'RUN_USER = git' \
  '[server]' 'APP_DATA_PATH = /var/lib/gitea' 'START_SSH_SERVER = true' 'SSH_PORT = 2222' \
  "LFS_START_SERVER = $LFS_START_SERVER" '[security]' "SECRET_KEY = $SECRET_KEY" \
  '[database]' 'DB_TYPE = sqlite3' 'PATH = /var/lib/gitea/data/gitea.db' >/etc/gitea/app.ini
env | sed -n 's/^GITEA__\([a-z0-9_]*\)__\([A-Z_]*\)=/[\1]\n\2 = /p' >>/etc/gitea/app.ini
`;

export const giteaImage: Image = {
  name: imageOf("gitea"),
  debian: ["bash", "curl"],
  conda: ["gitea=1.25.5", "git"],
  texts: {
    "/etc/passwd": "git:x:1000:1000::/var/lib/gitea/git:/bin/sh\n",
    "/usr/local/bin/docker-setup.sh": giteaSetup,
    "/usr/local/bin/gitea":
      '#!/bin/sh\necho "$*" >>/etc/gitea/arguments\nexec /opt/conda/bin/gitea -c /etc/gitea/app.ini "$@"\n',
  },
  entrypoint: ["/bin/sh", "-ec", "docker-setup.sh; exec gitea web"],
  env: {
    PATH: "/usr/local/bin:/opt/conda/bin:/usr/bin:/busybox",
    HOME: "/var/lib/gitea/git",
    GITEA_WORK_DIR: "/var/lib/gitea",
    GITEA_CUSTOM: "/var/lib/gitea/custom",
  },
};

export const synapseImage: Image = {
  name: imageOf("synapse"),
  pypi: [`matrix-synapse[oidc]==${versionOf("synapse")}`, "psycopg2-binary"],
  // What the image's /start.py runs for a user other than root.
  entrypoint: [
    "/bin/sh",
    "-c",
    'exec python -m synapse.app.homeserver --config-path "$SYNAPSE_CONFIG_PATH"',
  ],
  env: { SSL_CERT_FILE: "/etc/ssl/certs/ca-certificates.crt" },
};
