import { type ReadyMade, type Relay, untilStopped } from "./entry";
import { systemFiles } from "./foreignFiles";
import { rootFiles } from "./roots";

const wwwData = 33;
const occ = "php /var/www/html/occ";

/**
 * The entry point copies the program with `rsync --delete`. The function adds options to that call:
 *
 * - A first start stops at foreign files, which Apache would serve to everyone.
 * - An update deletes only what the list of the previous version names.
 * - Without a list, it cannot tell old files from foreign ones inside the program's directories, and moves both aside.
 */
const update = String.raw`html=/var/www/html work=$(mktemp -d)
list=$html/config/program-files.txt begun=$html/.first-start aside=$html/data/replaced-$(date +%Y%m%d-%H%M%S)
(cd /usr/src/nextcloud && find . -mindepth 1) | cut -c 2- | LC_ALL=C sort >"$work/new"
rsync() {
  case " $* " in *" --del"*) ;; *) command rsync "$@"; return ;; esac
  if [ ! -f $html/version.php ]; then
    command rsync "$@" --dry-run -8 --checksum --itemize-changes ${systemFiles.map((name) => `--exclude '${name}'`).join(" ")} >"$work/changes"
    found=$(grep -aE -m 1 '^(\*deleting .*[^/]$|>fc)' "$work/changes" | cut -c 13-)
    while IFS= read -r file; do
      [ ! -d "/usr/src/nextcloud$file" ] || [ ! -f "$html$file" ] || found=$(echo "$file" | cut -c 2-)
    done <"$work/new"
    if [ -n "$found" ] && [ ! -e $begun ]; then
      echo "$html: expected no files before the first start, got $found. Fix: in 'shared', mount your files outside $html (docs/ready-made.md#nextcloud)" >&2
      exit 1
    fi
    touch $begun
    command rsync "$@" --filter 'P *'
  elif [ -s $list ]; then
    LC_ALL=C comm -13 $list "$work/new" | while IFS= read -r file; do
      [ ! -f "$html$file" ] || command rsync --relative "$html/.$file" "$aside/"
    done
    LC_ALL=C comm -23 $list "$work/new" | sed 's/[[*?]/\\&/g; s/^/R /' >"$work/rules"
    command rsync "$@" --filter "merge $work/rules" --filter 'P *'
  else
    cut -d ' ' -f 5 /proc/self/mountinfo | sed -n "s|^$html\(/.*\)|P \1\nP \1/**|p" >"$work/rules"
    command rsync "$@" --filter "merge $work/rules" --filter 'P /*' --checksum --backup --backup-dir "$aside"
  fi
}
(
  export NEXTCLOUD_UPDATE=1
  set -- true
  . /entrypoint.sh
)
if ! cmp -s "$work/new" $list; then
  cp "$work/new" $list.new
  mv $list.new $list
fi
rm -rf $begun "$work"`;

/** Adds the passwords to the options inside PHP: the node's list of processes shows arguments. */
const passwordOptions = `<?php array_push($_SERVER["argv"], "--admin-pass=" . getenv("ADMIN_PASSWORD"), "--database-pass=" . getenv("PGPASSWORD"));`;

/**
 * The image tries an installation or an upgrade in one start only. After a failure, it would show the installer or
 * the updater to everyone.
 */
const install = `status=$(${occ} status --output=json)
case $status in *'"installed":false'*)
  options=$(mktemp)
  echo '${passwordOptions}' >"$options"
  php -d auto_prepend_file="$options" /var/www/html/occ maintenance:install --no-interaction --admin-user=admin \\
    --database=pgsql --database-host="$PGHOST" --database-port="$PGPORT" --database-name="$PGDATABASE" \\
    --database-user="$PGUSER"
  rm "$options"
esac
case $status in *'"needsDbUpgrade":true'*) ${occ} upgrade --no-interaction ;; esac
index=1
for hostname in $TRUSTED_HOSTNAMES; do
  ${occ} config:system:set trusted_domains $index --value="$hostname"
  index=$((index + 1))
done`;

/**
 * The app comes from Nextcloud's app store, so a failure must not stop the start. Only without `unique-uid` does the
 * role `admin` become the group of that name.
 */
const storeLogin = `[ -n "$stored" ] || {
    ${occ} app:enable user_oidc &&
    ${occ} config:system:set allow_local_remote_servers --type=boolean --value=true &&
    ${occ} user_oidc:provider Login --clientid="$OIDC_CLIENT_ID" --clientsecret-env=OIDC_CLIENT_SECRET \\
      --discoveryuri="$OIDC_DISCOVERY_URL" --scope="$OIDC_SCOPES" --unique-uid=0 \\
      --mapping-groups=roles --group-provisioning=1 --group-whitelist-regex='/^admin$/' && stored=1
  }`;

const cron = (login: boolean): string => `while :; do
  ${login ? storeLogin : ""}
  php -f /var/www/html/cron.php
  sleep 300
done`;

/** It reads SMTP_HOST, SMTP_PORT and SMTP_PASSWORD as they are, and uses STARTTLS if the relay offers it. */
const mailVariables = ({ security, from }: Relay): Record<string, string> => ({
  SMTP_SECURE: security === "tls" ? "ssl" : "",
  SMTP_NAME: "$(SMTP_USERNAME)",
  MAIL_FROM_ADDRESS: from.slice(0, from.lastIndexOf("@")),
  MAIL_DOMAIN: from.slice(from.lastIndexOf("@") + 1),
});

/**
 * Debian's default site, with the scheme of Apache's own redirects, such as that of /.well-known/caldav. The host is
 * that of the request. A virtual host does not inherit the scheme of a global `ServerName`.
 */
const site = `<VirtualHost *:80>
  ServerName https://nextcloud
  DocumentRoot /var/www/html
  ErrorLog \${APACHE_LOG_DIR}/error.log
  CustomLog \${APACHE_LOG_DIR}/access.log combined
</VirtualHost>
`;

export const nextcloud: ReadyMade = {
  title: "Nextcloud",
  purpose: "files, calendars and contacts",
  repositories: ["docker.io/library/nextcloud", "lscr.io/linuxserver/nextcloud"],
  tagSuffix: "-apache",
  lowestSafe: [
    {
      versions: ["33.0.11", "34.0.6", "35.0.3"],
      advisory: "CVE-2026-155682",
      impact: "a password alone can bypass the second factor",
    },
  ],
  // Each major version.
  requiredStops: ["31.0", "32.0", "33.0.11", "34.0.6", "35.0.3", "36.0"],
  database: "postgres",
  login: { mode: "oidc", redirects: ["/apps/user_oidc/code", "/index.php/apps/user_oidc/code"] },
  // It ships its own public roots.
  rootVariables: { NC_default_certificates_bundle_path: rootFiles.all },
  needsHostname: true,
  firstLogin: { user: "admin", secret: "ADMIN_PASSWORD", path: "/login?direct=1" },
  dataDirectories: ["/var/www/html/data"],
  shareRisk: (path) =>
    /^\/var\/www\/html\/(?!(config|custom_apps|data|themes)\/)/.test(`${path}/`)
      ? {
          reason:
            "Nextcloud serves the files there without a login, so its first start stops if it finds any",
          edit: "keep your own files out of it (docs/ready-made.md#nextcloud); for a new Nextcloud, share /var/www/html/data",
        }
      : undefined,
  settings: ({ login, relay, own, files }) => ({
    image: "docker.io/library/nextcloud:34.0.6-apache",
    site: "home",
    port: 80,
    cache: "valkey",
    env: {
      TRUSTED_HOSTNAMES: [own["hostname"]].flat().join(" "),
      // The image upgrades as www-data with root's HOME. libpq refuses TLS if it cannot look for a certificate there.
      HOME: "/var/www",
      OVERWRITEPROTOCOL: "https",
      OVERWRITECLIURL: "$(HYBRID_URL)",
      // Apache would believe the X-Real-IP of any client.
      APACHE_DISABLE_REWRITE_IP: "1",
      // The default refuses a file above 1 GiB from a WebDAV client that sends no chunks.
      APACHE_BODY_LIMIT: "0",
      TRUSTED_PROXIES: "$(HYBRID_PROXY_CIDR)",
      // Overrides config.php, which keeps the password of the installation.
      NC_dbpassword: "$(PGPASSWORD)",
      ...(relay && mailVariables(relay)),
    },
    ...(relay && { smtp: true }),
    secrets: { ADMIN_PASSWORD: { generate: 24 } },
    ...(!files.some((path) => path.startsWith("/etc/apache2/sites-")) && {
      files: { "/etc/apache2/sites-available/000-default.conf": site },
    }),
    setup: [
      // Copies the program into the volume, and upgrades an installation.
      { name: "update", script: update },
      { name: "install", user: wwwData, script: install },
    ],
    containers: [
      {
        name: "cron",
        command: untilStopped(cron(login)),
        inheritEnv: true,
        user: wwwData,
        memoryMiB: 64,
        memoryLimitMiB: 768,
      },
    ],
    volumes: { "/var/www/html": 100 },
    podSecurity: "baseline",
    user: 0,
    memoryMiB: 512,
    memoryLimitMiB: 2048,
    startSeconds: 900,
    health: "/status.php",
    healthHost: true,
  }),
};
