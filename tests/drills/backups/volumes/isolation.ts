import {
  htpasswdLine,
  clientCredentials,
} from "../../../../platform/backups/components/credentials";
import { admittedConfigMap, clientSecret } from "../../../../platform/backups/components/names";
import { repositoryUrl, serverPort } from "../../../../platform/backups/model/server";
import { objectAt, textAt } from "../../../../base/json";
import { attempt } from "../../grounds/daemons/command";
import { programOf } from "../../grounds/daemons/prerequisites";
import type { Drill } from "../../harness/drill";
import { folderOf, resticIn, storedObjects } from "../../grounds/daemons/volumes/bucket";
import { configMapDirectory, project, resticProgram } from "../../grounds/daemons/volumes/kubelet";
import { password } from "../../grounds/secrets";
import { commands, pages, write } from "./owner";
import { serverHost, type VolumeStage } from "./stage";

/** restic and plain requests with the credentials of one name. */
function clientOf(name: string, own: { readonly login: string; readonly password: string }) {
  const authorization = `Basic ${btoa(`${name}:${own.login}`)}`;
  const headers = { authorization, accept: "application/vnd.x.restic.rest.v2" };
  return {
    restic: (repository: string, ...args: readonly string[]) =>
      attempt(programOf(resticProgram), ["--no-cache", ...args], "", {
        env: {
          RESTIC_REPOSITORY: repositoryUrl(repository, "home"),
          RESTIC_REST_USERNAME: name,
          RESTIC_REST_PASSWORD: own.login,
          RESTIC_PASSWORD: own.password,
        },
      }),
    status: async (method: string, path: string, body?: string): Promise<number> =>
      (
        await fetch(`http://${serverHost}:${serverPort}/${path}`, {
          method,
          headers,
          ...(body && { body }),
        })
      ).status,
  };
}

export const isolation: Drill<VolumeStage> = {
  name: "isolation",
  description: "an application's credentials read no other backup, and delete none",
  run: async (context) => {
    for (const app of ["wiki", "report"]) {
      await write(pages(app), "secret", app);
      if ((await storedObjects(app)).length === 0) await commands(context, app).backUp();
    }
    const secrets = context.stage.objects.filter(
      (one) => one["kind"] === "Secret" && textAt(one, "metadata", "namespace") === "wiki",
    );
    context.check(
      "Secrets of the namespace",
      secrets.map((one) => textAt(one, "metadata", "name")),
      [clientSecret.name],
    );
    const data = objectAt(secrets[0], "stringData");
    const own = { login: textAt(data, "login"), password: textAt(data, "password") };
    const wiki = clientOf("wiki", own);
    const stored = async () => [await storedObjects("wiki"), await storedObjects("report")];
    const before = await stored();

    context.check("restic lists its own", (await wiki.restic("wiki", "snapshots")).code, 0);
    const foreign = await wiki.restic("report", "snapshots");
    context.check(
      "restic is refused another's",
      [foreign.code, foreign.stderr.includes("403")],
      [1, true],
    );
    for (const path of ["report/config", "report/snapshots/", ""]) {
      context.check(`GET /${path}`, await wiki.status("GET", path), 403);
    }
    context.check("POST to another's", await wiki.status("POST", "report/keys/new", "text"), 403);
    context.check(
      "its login under another name",
      await clientOf("report", own).status("GET", "report/config"),
      401,
    );
    const opens = await resticIn(folderOf("report"), own.password, "snapshots").catch(String);
    context.check("its password on another's files", opens.includes("wrong password"), true);

    const forget = await wiki.restic("wiki", "forget", "latest");
    context.check("restic is refused to forget its own", forget.stderr.includes("403"), true);
    const answers = new Set<number>();
    for (const { key } of await storedObjects("wiki")) {
      const path = `wiki${key.slice(folderOf("wiki").length).replace(/^\/data\/\w\w/, "/data")}`;
      answers.add(await wiki.status("DELETE", path)).add(await wiki.status("POST", path, "text"));
    }
    context.check("deleting and overwriting each of its files", [...answers], [403]);
    const digest = (all: typeof before) =>
      all
        .flat()
        .map(({ key, content }) => `${key} ${content.length}`)
        .toSorted();
    context.check("both repositories afterwards", digest(await stored()), digest(before));

    const visitor = clientOf("from-git", clientCredentials(password, "from-git"));
    context.check(
      "a name that nobody has admitted",
      await visitor.status("GET", "from-git/config"),
      401,
    );
    project(configMapDirectory(admittedConfigMap), {
      data: { "from-git": htpasswdLine(password, "from-git").trim() },
    });
    await context.eventually("after its admission", 404, () =>
      visitor.status("GET", "from-git/config"),
    );
    context.check("it is refused another's too", await visitor.status("GET", "wiki/config"), 403);
  },
};
