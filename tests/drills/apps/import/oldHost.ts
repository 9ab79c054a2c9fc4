import { mkdirSync, writeFileSync } from "node:fs";
import { stringify } from "yaml";
import { postgresImage } from "../../grounds/realNode/postgres/deployment";
import { becomesReady, type Context, shellOf } from "../../grounds/realNode/pods/podDrill";
import { busyboxImage } from "../../grounds/realNode/pods/busyboxImage";
import { giteaImage } from "../../grounds/realNode/ready-made/images";
import { basic, Visitor } from "../../grounds/realNode/ready-made/visitor";
import type { Image } from "../../grounds/realNode/images";
import { shell } from "./project";

/* The host that ran the compose file. One pod stands in for Docker. */

/** `/run` is the drill's own. */
export const oldFolder = "/run/old";
export const oldKey = "old$Key/with+signs=";
export const owner = basic("alice", "password-of-alice");
export const repository = "/api/v1/repos/alice/notes";
/** Gitea encrypts it with `SECRET_KEY`. */
export const hookHeader = "Bearer of-the-hook";

const variables = (databaseHost: string, key: string) => ({
  SECRET_KEY: key,
  GITEA__security__INSTALL_LOCK: "true",
  GITEA__server__ROOT_URL: "http://localhost:3000/",
  GITEA__server__DISABLE_SSH: "true",
  GITEA__database__DB_TYPE: "postgres",
  GITEA__database__HOST: `${databaseHost}:5432`,
  GITEA__database__NAME: "forge",
  GITEA__database__USER: "forge",
  GITEA__database__PASSWD: "old-password",
});

export const authorImage: Image = { name: "ghcr.io/me/author:1", texts: { "/site/about": "us" } };

const services = {
  git: {
    image: giteaImage.name,
    user: "1000:1000",
    ports: ["3000:3000"],
    environment: variables("db", "${KEY}"),
    volumes: ["./git:/var/lib/gitea"],
    tmpfs: ["/etc/gitea"],
    depends_on: ["db"],
  },
  db: {
    image: "postgres:18",
    environment: { POSTGRES_USER: "forge", POSTGRES_PASSWORD: "old-password" },
  },
  // Root and another user share a new volume and an old one.
  pages: {
    image: busyboxImage.name,
    command: "httpd -f -p 8080 -h /site",
    ports: ["8080:8080"],
    volumes: ["site:/site:ro", "./keys:/keys"],
  },
  author: {
    image: authorImage.name,
    user: "1234",
    command: "sh -c 'echo written >/site/index.html && exec sleep 99999'",
    volumes: ["site:/site", "./keys:/keys"],
  },
};

const database = `initdb -D /tmp/data -U forge --no-sync --locale=C.UTF-8 --auth=trust >/dev/null
echo 'CREATE DATABASE forge' | postgres --single -F -D /tmp/data postgres
exec postgres -D /tmp/data -k /tmp -F`;

const directories = { data: "/var/lib/gitea", config: "/etc/gitea" };

const pod = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "host", namespace: "old" },
  spec: {
    terminationGracePeriodSeconds: 1,
    containers: [
      { name: "db", image: postgresImage.name, command: ["/bin/sh", "-ec", database] },
      {
        name: "git",
        image: giteaImage.name,
        securityContext: { runAsUser: 1_000 },
        env: Object.entries(variables("127.0.0.1", oldKey)).map(([name, value]) => ({
          name,
          value,
        })),
        volumeMounts: Object.entries(directories).map(([name, mountPath]) => ({ name, mountPath })),
        readinessProbe: { tcpSocket: { port: 3000 }, periodSeconds: 2 },
      },
    ],
    volumes: Object.keys(directories).map((name) => ({ name, emptyDir: {} })),
  },
};

export function writeComposeFile(): void {
  mkdirSync(`${oldFolder}/keys`, { recursive: true, mode: 0o755 });
  writeFileSync(`${oldFolder}/keys/host.key`, "key", { mode: 0o600 });
  writeFileSync(`${oldFolder}/.env`, `KEY='${oldKey}'\n`);
  const compose = { name: "forge", services, volumes: { site: null } };
  writeFileSync(`${oldFolder}/compose.yaml`, stringify(compose, { aliasDuplicateObjects: false }));
}

export const startOldHost = ({ stage }: Context): Promise<void> =>
  stage.apply([{ apiVersion: "v1", kind: "Namespace", metadata: { name: "old" } }, pod]);

/** Creates an account, a repository and a webhook. Their directory and their dumps are then in `oldFolder`. */
export async function writeOldData(context: Context): Promise<void> {
  await becomesReady(context, "old");
  await shellOf(
    context,
    "old",
    "host",
    "git",
  )(
    "gitea admin user create --username alice --password password-of-alice --email a@example.org --must-change-password=false",
  );
  const get = ["get", "pod", "-n", "old", "host", "-o=jsonpath={.status.podIP}"];
  const visitor = new Visitor(await context.stage.kubectl(...get), "localhost", 3000);
  const created = (path: string, body: object): Promise<number> =>
    visitor.statusOf(path, { headers: owner, body });
  const hook = {
    type: "gitea",
    active: false,
    authorization_header: hookHeader,
    config: { url: "http://127.0.0.1:9/", content_type: "json" },
  };
  context.check(
    "a repository and a webhook",
    [
      await created("/api/v1/user/repos", {
        name: "notes",
        description: "Grüße",
        private: true,
        auto_init: true,
        readme: "Default",
      }),
      await created(`${repository}/hooks`, hook),
    ],
    [201, 201],
  );
  await shell(
    context,
    `cd ${oldFolder} && mkdir git &&
    kubectl exec -n old host -c git -- tar -c -C ${directories.data} . | tar -x --no-same-owner -C git &&
    kubectl exec -n old host -c db -- pg_dump -h /tmp -U forge forge >forge.sql &&
    kubectl exec -n old host -c db -- pg_dump -h /tmp -U forge --format=custom forge >forge.dump &&
    kubectl delete pod -n old host --wait=false`,
  );
}
