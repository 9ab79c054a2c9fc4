import { allauthProviders } from "./allauth";
import { badRequestLimit, podProxy, type ReadyMade } from "./entry";

const home = "/usr/src/paperless";
const inbox = `${home}/consume`;

/** The web server starts after the migrations, which create the permissions, and after the account `admin`. */
const inDjango = (code: string): string => `curl -fsS -o /dev/null http://127.0.0.1:8000/
cd ${home}/src
python3 manage.py shell -c '
${code}
'`;

/**
 * Everybody can read and delete a document without an owner. The workflow runs before those of the owner, which
 * therefore win. It needs the path, because a merged or split document has the same source. The first start imports
 * files before the workflow exists.
 */
const importOwner = `from django.conf import settings
from django.contrib.auth.models import User
from documents.models import Document, Workflow
people = User.objects.exclude(username__in=["consumer", "AnonymousUser"])
admin = people.filter(is_superuser=True).order_by("id").first()
workflow, is_new = Workflow.objects.get_or_create(name="Owner of imported files", defaults={"order": -1})
workflow.actions.exists() or workflow.actions.create(assign_owner=admin)
workflow.triggers.exists() or workflow.triggers.create(sources="1", filter_path=f"{settings.CONSUMPTION_DIR}/*")
if is_new and people.count() == 1:
    Document.objects.filter(owner=None).update(owner=admin)`;

/** A person without permissions cannot open the first page, and only groups that exist are synchronized. */
const groups = `import os
from django.contrib.auth.models import Group, Permission
models = "correspondent customfield document documenttype note paperlesstask savedview sharelink storagepath tag uisettings"
of_users = Permission.objects.filter(content_type__app_label="documents", content_type__model__in=models.split())
to_share = Permission.objects.filter(content_type__app_label="auth", codename__in=["view_user", "view_group"])
admins = os.environ["OIDC_ADMIN_GROUP"]
for name in [admins, os.environ["OIDC_USER_GROUP"], *os.environ["OIDC_ALLOWED_GROUPS"].split(",")]:
    group, _ = Group.objects.get_or_create(name=name)
    if not group.permissions.exists():
        group.permissions.set(Permission.objects.all() if name == admins else [*of_users, *to_share])`;

/**
 * Each request opens a database connection, so requests take turns, and probes have their own. No variable does that:
 * uploads deadlock in Django's pool, and Granian's backpressure also holds back probes and WebSockets.
 * `import *` would omit `_CHANNELS_REDIS_URL`.
 */
const queuedSettings = `import asyncio, os
from asgiref.sync import sync_to_async
from django.db import connections
from paperless import settings
globals().update({name: value for name, value in vars(settings).items() if name.isupper()})
def take_turns(get_response):
    visitors, probes = asyncio.Semaphore(int(os.environ["PARALLEL_REQUESTS"])), asyncio.Semaphore(2)
    async def middleware(request):
        async with probes if "kube-probe" in request.headers.get("User-Agent", "") else visitors:
            try:
                return await get_response(request)
            finally:
                await sync_to_async(connections.close_all)()
    return middleware
take_turns.async_capable, take_turns.sync_capable = True, False
MIDDLEWARE = [f"{__name__}.take_turns", *settings.MIDDLEWARE]
`;

/** A password by mail would bypass the login. No variable switches it off, except with the password of `admin`. */
const withoutPasswordMail = `from django.http import HttpResponseNotFound
def refuse_password_mail(get_response):
    async def middleware(request):
        is_reset = request.path_info.startswith("/accounts/password/") or "/auth/password/re" in request.path_info
        return HttpResponseNotFound("Use the single sign-on.") if is_reset else await get_response(request)
    return middleware
refuse_password_mail.async_capable, refuse_password_mail.sync_capable = True, False
MIDDLEWARE.insert(0, f"{__name__}.refuse_password_mail")
`;

export const paperless: ReadyMade = {
  title: "Paperless-ngx",
  purpose: "archive of scanned documents",
  repositories: ["ghcr.io/paperless-ngx/paperless-ngx", "docker.io/paperlessngx/paperless-ngx"],
  lowestSafe: [
    {
      versions: ["3.3.2"],
      advisory: "GHSA-c8f3-pqr2-rr24",
      impact: "the classification by AI can disclose other users' data",
    },
  ],
  database: "postgres",
  peakConnections: ({ PARALLEL_REQUESTS, GRANIAN_WORKERS, PAPERLESS_WEBSERVER_WORKERS = 1 }) =>
    (Number(PARALLEL_REQUESTS) + 3) * Number(GRANIAN_WORKERS ?? PAPERLESS_WEBSERVER_WORKERS) + 7,
  login: { mode: "oidc", redirects: ["/accounts/oidc/sso/login/callback/"] },
  // Its step creates the allowed groups, but admits others too.
  groupGap: () => ({ reason: "Paperless-ngx gives each of them an account" }),
  firstLogin: { user: "admin", secret: "PAPERLESS_ADMIN_PASSWORD" },
  // A start that finds no current search index empties its directory.
  cleans: { directories: [`${home}/data/index`], startedMark: `${home}/data/migration_lock` },
  limits: ({ own }) => ({
    chownedAsRoot: ["consume", "data", "export", "media"].map((name) => `${home}/${name}`),
    variables: own["user"] === 0 ? {} : { PAPERLESS_OCR_LANGUAGES: "only root installs languages" },
    refusedVariables: badRequestLimit,
    data: "PAPERLESS_(DATA_DIR|MEDIA_ROOT|CONSUMPTION_DIR)",
    port: "PAPERLESS_PORT",
  }),
  settings({ login, sharedStorage, own, variables, ...facts }) {
    const proxies = facts.gatewayNetworks.includes(podProxy) ? "2" : "1";
    const relay = variables.includes("PAPERLESS_EMAIL_HOST") ? undefined : facts.relay;
    const hasInbox = sharedStorage && own["site"] !== "vps";
    return {
      image: "ghcr.io/paperless-ngx/paperless-ngx:3.5.1",
      site: "home",
      port: 8000,
      cache: "valkey",
      cacheDirectory: `${home}/data/valkey`,
      env: {
        PAPERLESS_URL: "$(HYBRID_URL)",
        // Probes and the setup step connect by address. The Gateway routes only its host names.
        PAPERLESS_ALLOWED_HOSTS: "*",
        PAPERLESS_PROXY_SSL_HEADER: '["HTTP_X_FORWARDED_PROTO", "https"]',
        // A client without a proxy could forge its address, and so evade the limit of failed logins.
        PAPERLESS_ALLAUTH_TRUSTED_PROXY_COUNT: facts.hasLanAddress ? "0" : proxies,
        PAPERLESS_REDIS: "$(REDIS_URL)",
        PAPERLESS_DBENGINE: "postgresql",
        PAPERLESS_DBHOST: "$(PGHOST)",
        PAPERLESS_DBPORT: "$(PGPORT)",
        PAPERLESS_DBNAME: "$(PGDATABASE)",
        PAPERLESS_DBUSER: "$(PGUSER)",
        PAPERLESS_DBPASS: "$(PGPASSWORD)",
        // Only the web server reads it: other containers need not mount the files.
        ...(own["mounts"] === undefined && { GRANIAN_ENV_FILES: "/etc/granian.env" }),
        PARALLEL_REQUESTS: "10",
        // Without an account, the first visitor could sign up as the superuser.
        PAPERLESS_ADMIN_USER: "admin",
        // The image sets it only for root.
        HOME: home,
        // NFS reports no changes.
        ...((hasInbox || "shared" in own) && { PAPERLESS_CONSUMER_POLLING_INTERVAL: "30" }),
        ...(login && {
          PAPERLESS_APPS: "allauth.socialaccount.providers.openid_connect",
          PAPERLESS_SOCIALACCOUNT_PROVIDERS: allauthProviders,
          PAPERLESS_SOCIAL_AUTO_SIGNUP: "true",
          PAPERLESS_SOCIAL_ACCOUNT_SYNC_GROUPS: "true",
          PAPERLESS_SOCIAL_ACCOUNT_SYNC_GROUPS_CLAIM: "$(OIDC_GROUPS_CLAIM)",
        }),
        ...(relay && {
          PAPERLESS_EMAIL_HOST: "$(SMTP_HOST)",
          PAPERLESS_EMAIL_PORT: "$(SMTP_PORT)",
          PAPERLESS_EMAIL_HOST_USER: "$(SMTP_USERNAME)",
          PAPERLESS_EMAIL_HOST_PASSWORD: "$(SMTP_PASSWORD)",
          PAPERLESS_EMAIL_FROM: "$(SMTP_FROM)",
          PAPERLESS_EMAIL_USE_TLS: String(relay.security === "starttls"),
          PAPERLESS_EMAIL_USE_SSL: String(relay.security === "tls"),
          // Otherwise a first login sends a mail, and so depends on the relay.
          PAPERLESS_ACCOUNT_EMAIL_VERIFICATION: "none",
        }),
      },
      ...(relay && { smtp: true }),
      secrets: {
        PAPERLESS_SECRET_KEY: { generate: 64 },
        PAPERLESS_ADMIN_PASSWORD: { generate: 24 },
      },
      files: {
        "/etc/granian.env": "DJANGO_SETTINGS_MODULE=paperless.queued_settings\n",
        [`${home}/src/paperless/queued_settings.py`]:
          queuedSettings + (login ? withoutPasswordMail : ""),
      },
      setup: [
        {
          name: "groups",
          when: "beforeRoute",
          script: inDjango(login ? `${importOwner}\n${groups}` : importOwner),
        },
      ],
      volumes: { [`${home}/data`]: 5, [`${home}/media`]: 50 },
      ...(hasInbox && { shared: { [inbox]: "paperless" } }),
      // It exits without a writable inbox, and the image's belongs to user 1000.
      ...("user" in own && { scratch: [inbox] }),
      user: 1000,
      memoryMiB: 1024,
      memoryLimitMiB: 3072,
      startSeconds: 600,
      health: "/accounts/login/",
    };
  },
};
