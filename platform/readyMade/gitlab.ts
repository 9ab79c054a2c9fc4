import type { EntryFacts, ReadyMade, Relay } from "./entry";
import { rootFiles } from "./roots";

const marker = "/var/opt/gitlab/sign-up-closed";

/** Sign-up is a setting in the database. The probe waits for the marker, so no visitor sees it open. */
const closeSignUp = `[ -e ${marker} ] || { gitlab-rails runner 'Gitlab::CurrentSettings.update!(signup_enabled: false)' && touch ${marker}; }`;

const tokenVariable = "HYBRID_RUNNER_TOKEN";

/**
 * Creates the instance runner, or gives it the current token. No form edits `name`. The script runs at each start, so
 * a deleted runner returns. Its failure must not stop GitLab.
 */
const registerRunner = `gitlab-rails runner '
runner = Ci::Runner.instance_type.find_or_initialize_by(name: "hybrid") do |created|
  created.assign_attributes(description: "Cluster", registration_type: :authenticated_user, run_untagged: true)
end
runner.set_token(ENV.fetch("${tokenVariable}"))
runner.token_expires_at = nil
runner.save!
' || echo 'runner: GitLab did not register it, for the reason above. Fix: restart GitLab' >&2`;

const registry = { path: "/v2", port: 5000 } as const;

const hasRegistry = ({ own }: EntryFacts): boolean => own["registry"] === true;

/**
 * The registry shares GitLab's host name, so it needs no record or certificate. The dependency proxy has the same
 * path. Relative URLs hold whichever proxy terminates TLS.
 */
const withRegistry = `registry_external_url '$(HYBRID_URL)'
registry['nginx']['enable'] = false
registry['registry_http_addr'] = '0.0.0.0:${registry.port}'
registry['env'] = { 'REGISTRY_HTTP_RELATIVEURLS' => 'true' }
gitlab_rails['registry_api_url'] = 'http://127.0.0.1:${registry.port}'
gitlab_rails['dependency_proxy_enabled'] = false
`;

const postgres = "/var/opt/gitlab/postgresql";

/**
 * Loads a dump of the running server into a new data directory, with the same configuration. The bundled server has
 * `wal_level = minimal`, which rules out pg_basebackup. The data of a server that was shut down needs no copy.
 */
const databaseCopy = `live=${postgres}/data
[ -e $live/postmaster.pid ] || exit 0
export PATH="/opt/gitlab/embedded/postgresql/$(cat $live/PG_VERSION)/bin:$PATH"
cd /tmp
setpriv --reuid gitlab-psql --regid gitlab-psql --clear-groups sh -es $live <<'END'
work=$(mktemp -d)
pg_dumpall --host ${postgres} --database template1 --file "$work/dump"
initdb --pgdata "$COPY" --encoding UTF8
limits='-c shared_buffers=64MB -c max_locks_per_transaction=1024 -c max_parallel_maintenance_workers=0'
pg_ctl start --pgdata "$COPY" --wait --log "$work/log" --options "-k $work -h '' -c fsync=off $limits"
sed -i '1,/^\\\\connect /{/^CREATE ROLE "gitlab-psql";$/d}' "$work/dump"
psql --host "$work" --dbname template1 --quiet --set ON_ERROR_STOP=1 --file "$work/dump" >/dev/null
pg_ctl stop --pgdata "$COPY" --wait --timeout 600
find "$1" -maxdepth 1 -type f ! -name 'postmaster.*' -exec cp -p -t "$COPY" {} +
rm -r "$work"
END`;

const withLogin = `gitlab_rails['omniauth_allow_single_sign_on'] = ['openid_connect']
gitlab_rails['omniauth_block_auto_created_users'] = false
gitlab_rails['omniauth_providers'] = [{
  name: 'openid_connect', label: 'Login',
  args: {
    name: 'openid_connect', scope: ENV['OIDC_SCOPES'].split, response_type: 'code', pkce: true,
    issuer: ENV['OIDC_ISSUER'], discovery: true, client_auth_method: 'basic',
    client_options: {
      identifier: ENV['OIDC_CLIENT_ID'], secret: ENV['OIDC_CLIENT_SECRET'], redirect_uri: ENV['OIDC_REDIRECT_URI']
    }
  }
}]
`;

const withUser = `gitlab_rails['smtp_authentication'] = 'login'
gitlab_rails['smtp_user_name'] = ENV['SMTP_USERNAME']
gitlab_rails['smtp_password'] = ENV['SMTP_PASSWORD']
`;

const withRelay = ({ security, hasUser }: Relay): string => `gitlab_rails['smtp_enable'] = true
gitlab_rails['smtp_address'] = ENV['SMTP_HOST']
gitlab_rails['smtp_port'] = ENV['SMTP_PORT'].to_i
gitlab_rails['smtp_tls'] = ${String(security === "tls")}
gitlab_rails['smtp_enable_starttls_auto'] = ${String(security === "starttls")}
gitlab_rails['gitlab_email_from'] = ENV['SMTP_FROM']
${hasUser ? withUser : ""}`;

/** Ruby. /etc/gitlab/gitlab.rb on the volume overrides it. */
const configuration = ({ login, relay }: EntryFacts): string => `external_url '$(HYBRID_URL)'
letsencrypt['enable'] = false
gitlab_rails['nginx']['listen_port'] = 80
gitlab_rails['nginx']['listen_https'] = false
gitlab_rails['nginx']['real_ip_trusted_addresses'] = ['$(HYBRID_PROXY_CIDR)']
gitlab_rails['nginx']['real_ip_header'] = 'X-Forwarded-For'
gitlab_rails['store_initial_root_password'] = false
prometheus_monitoring['enable'] = false
puma['worker_processes'] = 2
sidekiq['concurrency'] = 10
${login ? withLogin : ""}${relay ? withRelay(relay) : ""}`;

export const gitlab: ReadyMade = {
  title: "GitLab",
  purpose: "Git hosting with CI",
  repositories: ["docker.io/gitlab/gitlab-ce"],
  tagSuffix: "-ce.0",
  lowestSafe: [
    {
      versions: ["18.11.13", "19.0.10", "19.1.9", "19.2.9", "19.3.6", "19.4.3", "19.5.1"],
      advisory: "CVE-2026-110264",
      impact: "anyone can run code on the server without a login",
    },
    {
      versions: ["19.4.12", "19.5.10", "19.6.3"],
      advisory: "CVE-2026-144986",
      impact: "a user can read parts of private projects",
    },
  ],
  // Each x.2, x.5, x.8 and x.11.
  requiredStops: ["18.2", "18.5", "18.8", "18.11.15", "19.2.11", "19.5.10", "19.8", "19.11"],
  login: { mode: "oidc", redirects: ["/users/auth/openid_connect/callback"] },
  // Its services start without the container's variables. Unlike /etc/gitlab/trusted-certs, this file keeps no former root.
  rootVariables: {
    GITLAB_PRE_RECONFIGURE_SCRIPT: `cat ${rootFiles.private} >>/opt/gitlab/embedded/ssl/certs/cacert.pem`,
  },
  ci: {
    tokenVariable,
    variables: { runner: "GITLAB_POST_RECONFIGURE_SCRIPT", registry: "GITLAB_OMNIBUS_CONFIG" },
  },
  needsHostname: true,
  lanObstacle: () =>
    "needs HTTPS and a lasting host name: its runner, its registry and its Web IDE use that name",
  firstLogin: { user: "root", secret: "GITLAB_ROOT_PASSWORD" },
  missing: (facts) => {
    const { routes } = facts.own;
    if (!hasRegistry(facts) || routes === undefined || registry.path in Object(routes)) return [];
    const edit = `add '${registry.path}: ${registry.port}' to 'routes'`;
    return [{ key: `routes["${registry.path}"]`, expected: "the port of the registry", edit }];
  },
  limits: () => ({
    user: "it starts its services as root",
    variables: {
      "GITLAB_OMNIBUS_CONFIG(?!=.*listen_https)":
        "it replaces the settings for the Gateway; yours belong in /etc/gitlab/gitlab.rb",
      [`GITLAB_POST_RECONFIGURE_SCRIPT(?!=.*${marker})`]:
        "it replaces the script that closes the sign-up, so a new GitLab never becomes ready",
    },
  }),
  shareRisk: (path) =>
    /^\/(etc|var\/log|var\/opt)\/gitlab(\/|$)/.test(path)
      ? { reason: "GitLab sets the owners there", edit: "keep your own files out of it" }
      : undefined,
  settings: (facts) => ({
    image: "docker.io/gitlab/gitlab-ce:19.5.10-ce.0",
    site: "home",
    port: 80,
    ...(hasRegistry(facts) && { routes: { [registry.path]: registry.port } }),
    env: {
      GITLAB_OMNIBUS_CONFIG: configuration(facts) + (hasRegistry(facts) ? withRegistry : ""),
      GITLAB_POST_RECONFIGURE_SCRIPT:
        facts.own["runner"] === true ? `${closeSignUp} || exit\n${registerRunner}` : closeSignUp,
    },
    ...(facts.smtp && { smtp: true }),
    secrets: { GITLAB_ROOT_PASSWORD: { generate: 24 } },
    volumes: { "/etc/gitlab": 1, "/var/opt/gitlab": 100 },
    backupCopies: { [`${postgres}/data`]: databaseCopy },
    scratch: ["/var/log/gitlab"],
    shmMiB: 256,
    podSecurity: "baseline",
    user: 0,
    memoryMiB: 4096,
    memoryLimitMiB: 8192,
    cpuCores: 0.5,
    startSeconds: 1800,
    stopSeconds: 120,
    // Its health paths answer only on the loopback address.
    healthCommand: [
      "/bin/sh",
      "-c",
      `test -e ${marker} && /opt/gitlab/bin/gitlab-healthcheck --fail --max-time 4 --output /dev/null`,
    ],
  }),
};
