import { randomBytes } from "node:crypto";
import { type Json, objectAt, objectsAt, textAt } from "../../../../base/json";
import { outputOf } from "../../../../base/processes";
import { namespace, serverName, serverPods } from "../../../../platform/features/buckets/requests";
import { addressOf, type Context, shellOf } from "../../grounds/realNode/pods/podDrill";
import { type Access, s3 } from "./s3Server";

/** Something that holds data in the drill. */
export interface Data {
  readonly name: string;
  readonly write: () => Promise<string>;
  /** Deletes, changes and adds. */
  readonly damage: () => Promise<string>;
  /** Every file, row or object. */
  readonly read: () => Promise<string>;
}

/** @param owner `chown` gives it one directory; only root can */
export function files(
  context: Context,
  space: string,
  workload: string,
  directory: string,
  owner?: string,
): Data {
  const shell = (script: string) =>
    shellOf(context, space, workload)(`cd ${directory} && ${script}`);
  return {
    name: `files in ${directory} of ${space}`,
    write: () =>
      shell(`mkdir -m 700 private && mkdir -p pages/empty && echo one >'pages/a b' && ln -s 'a b' pages/link &&
        head -c 3000000 /dev/urandom >private/key && chmod 600 private/key${owner ? ` && chown -R ${owner} private` : ""}`),
    damage: () => shell("rm -r private && echo changed >'pages/a b' && echo new >pages/new"),
    read: () =>
      shell(`{ find . -mindepth 1 -name lost+found -prune -o -exec stat -c '%N %u:%g %a %Y' {} +
        find . -name lost+found -prune -o -type f -exec sha256sum {} +; } | sort`),
  };
}

export function rows(context: Context, space: string, workload: string): Data {
  const sql = (text: string) =>
    shellOf(context, space, workload)(`psql -qAt -v ON_ERROR_STOP=1 <<'SQL'\n${text}\nSQL`);
  return {
    name: `rows of ${space}`,
    write: () =>
      sql(`CREATE TABLE notes (id serial PRIMARY KEY, text text); CREATE TABLE tags (note int REFERENCES notes, name text);
        INSERT INTO notes (text) SELECT md5(random()::text) FROM generate_series(1, 200);
        INSERT INTO tags SELECT id, 'ü' || id FROM notes;`),
    damage: () =>
      sql(`DROP TABLE tags; DELETE FROM notes WHERE id > 50; UPDATE notes SET text = 'changed';
        CREATE TABLE later (note int REFERENCES notes);`),
    read: () =>
      sql(`SELECT tablename, tableowner FROM pg_tables WHERE schemaname = 'public' ORDER BY 1;
        SELECT last_value >= 200 FROM notes_id_seq; SELECT * FROM notes ORDER BY 1; SELECT * FROM tags ORDER BY 1;`),
  };
}

export async function secretValue(
  { stage }: Context,
  space: string,
  name: string,
  key: string,
): Promise<string> {
  const secret = await stage.client.get({
    apiVersion: "v1",
    kind: "Secret",
    namespace: space,
    name,
  });
  return Buffer.from(textAt(secret, "data", key), "base64").toString();
}

/** @param secret has the key of the bucket's owner */
export function objects(context: Context, space: string, secret: string, bucket: string): Data {
  const access = async (): Promise<Access> => ({
    endpoint: `http://${await addressOf(context, namespace, serverName)}:${serverPods.port}`,
    id: await secretValue(context, space, secret, "AWS_ACCESS_KEY_ID"),
    secret: await secretValue(context, space, secret, "AWS_SECRET_ACCESS_KEY"),
  });
  const put = async (key: string, body: string, type: string, ...headers: readonly string[]) =>
    s3(await access(), "PUT", `/${bucket}/${key}`, body, `Content-Type: ${type}`, ...headers);
  return {
    name: `objects of ${bucket}`,
    write: async () =>
      (await put("index", "<p>", "text/html", "Cache-Control: max-age=5")) +
      (await put("photo", randomBytes(3_000_000).toString("hex"), "image/png")) +
      (await put("photo/small%20one", "small", "image/webp", "x-amz-meta-uid: 7")),
    damage: async () =>
      (await s3(await access(), "DELETE", `/${bucket}/photo/small%20one`)) +
      (await put("index", "<p>", "text/plain")) +
      (await put("new", "new", "text/plain")),
    read: async () => {
      const { endpoint, id, secret: key } = await access();
      const remote = `:s3,provider=Other,endpoint="${endpoint}",access_key_id=${id},secret_access_key=${key}:${bucket}`;
      const rclone = (...args: readonly string[]) =>
        outputOf("rclone", [...args, "--config=/dev/null", remote], {
          env: { PATH: process.env["PATH"] },
        });
      const listed = JSON.parse(await rclone("lsjson", "-R", "--files-only", "--metadata")) as Json;
      const described = objectsAt(listed).map((one) => {
        const metadata = Object.entries(objectAt(one, "Metadata"));
        return JSON.stringify([one["Path"], metadata.filter(([name]) => !name.endsWith("time"))]);
      });
      const sums = await rclone("hashsum", "sha1", "--download");
      return [...described, ...sums.split("\n")].sort().join("\n");
    },
  };
}
