import { objectsAt, textAt, valueAt } from "../../../../base/json";
import {
  becomesReady,
  type Context,
  type PodDrill,
  shellOf,
} from "../../grounds/realNode/pods/podDrill";
import {
  deploy,
  type Entry,
  firstLogin,
  replacePod,
  restartWith,
  stop,
} from "../../grounds/realNode/ready-made/deployment";
import { postgresImage, query } from "../../grounds/realNode/ready-made/postgres";
import { type Person, Provider } from "../../grounds/realNode/ready-made/provider";
import { basic, Visitor } from "../../grounds/realNode/ready-made/visitor";
import { giteaImage } from "../../grounds/realNode/ready-made/images";

const hostname = "git.example.org";
const entry: Entry = { use: "gitea", hostname };

/** Logs in through the provider. @returns the status of the administration's page */
async function logIn(context: Context, provider: Provider, person: Person): Promise<number> {
  const browser = await Visitor.of(context, "gitea", hostname);
  const { location } = await browser.send("/user/oauth2/login");
  await browser.send(provider.authorize(location, person));
  return browser.statusOf("/-/admin");
}

async function keepsSqlite(context: Context): Promise<void> {
  const old: Entry = { use: "gitea", name: "old", login: false };
  await deploy(context, { ...old, database: false });
  await becomesReady(context, "old");
  const inOld = shellOf(context, "old", "deployment/old", "old");
  await inOld("gitea admin user create --username kept --email kept@example.org --random-password");
  // The node's volumes cannot grow.
  await deploy(context, { ...old, volumes: { "/var/lib/gitea": 20, "/etc/gitea": 1 } });
  await context.eventually("PostgreSQL on the volumes of SQLite is refused", true, async () =>
    (await context.stage.kubectl("logs", "-n", "old", "deployment/old", "-c", "install")).includes(
      "Fix: add 'database: false'",
    ),
  );
  await deploy(context, { ...old, database: false });
  await context.eventually("after that fix, it has its users", "1", () =>
    inOld("gitea admin user list | grep -c kept"),
  );
  await stop(context, "old");
}

export const gitea: PodDrill = {
  name: "gitea",
  description:
    "Gitea has its administrator, no registration, PostgreSQL and the login, and takes a push",
  images: [giteaImage, postgresImage],
  run: async (context) => {
    await deploy(context, entry);
    await context.step("it starts while the provider is down", () =>
      becomesReady(context, "gitea"),
    );
    const provider = new Provider("app-gitea", `https://${hostname}/user/oauth2/login/callback`);
    await provider.start(context.stage.authority);
    try {
      const stranger = await Visitor.of(context, "gitea", hostname);
      const page = await stranger.send("/user/sign_up");
      const account = {
        user_name: "eve",
        email: "eve@example.org",
        password: "password-1",
        retype: "password-1",
      };
      const form = new URLSearchParams({ ...account, _csrf: stranger.cookie("_csrf")?.[1] ?? "" });
      const signUp = await stranger.statusOf("/user/sign_up", { body: form });
      context.check("a stranger registers", [page.status, signUp], [200, 403]);

      const { address, user = "", password } = await firstLogin(context, entry);
      context.check("its address", address, `https://${hostname}/user/login`);
      const calls = await shellOf(
        context,
        "gitea",
        "deployment/gitea",
        "gitea",
      )("cat /etc/gitea/arguments");
      context.check("the password was an argument", calls.includes(password ?? ""), false);
      const headers = basic(user, password);
      const users = (as: Record<string, string>) =>
        stranger.send("/api/v1/admin/users", { headers: as });
      context.check("a wrong password", (await users(basic(user, "gitea"))).status, 401);
      const created = await stranger.send("/api/v1/user/repos", {
        headers,
        body: { name: "notes", private: true },
      });
      context.check(
        "a new repository",
        textAt(created.json(), "clone_url"),
        `https://${hostname}/${user}/notes.git`,
      );
      await shellOf(
        context,
        "gitea",
        "deployment/gitea",
        "gitea",
      )(
        `cd /tmp && export HOME=/tmp && git init -qb main notes && cd notes && echo hello >note && git add note &&
        git -c user.name=a -c user.email=a@example.org commit -qm note &&
        git push -q http://${user}:${password ?? ""}@gitea.gitea/${user}/notes.git main`,
      );
      const file = `/api/v1/repos/${user}/notes/raw/note?ref=main`;
      await context.eventually(
        "a pushed file",
        "hello\n",
        async () => (await stranger.send(file, { headers })).body,
        60,
      );
      context.check("a stranger reads it", await stranger.statusOf(file), 404);
      context.check(
        "in PostgreSQL",
        await query(context, "gitea", "SELECT name FROM repository"),
        "notes",
      );

      const admin = { name: "alice", groups: ["admins"] };
      await context.eventually("an administrator of the login administers", 200, () =>
        logIn(context, provider, admin),
      );
      context.check(
        "a user does not",
        await logIn(context, provider, { name: "bob", groups: ["users"] }),
        403,
      );

      await replacePod(context, "gitea");
      await becomesReady(context, "gitea");
      await context.eventually("the login in a new pod", 200, () =>
        logIn(context, provider, admin),
      );
      const accounts = objectsAt({ all: (await users(headers)).json() }, "all");
      context.check(
        "its accounts",
        Object.fromEntries(accounts.map((one) => [textAt(one, "login"), valueAt(one, "is_admin")])),
        { alice: true, bob: false, [user]: true },
      );

      const carol = { name: "carol", groups: ["family"] };
      const inPod = shellOf(context, "gitea", "deployment/gitea", "gitea");
      // Each attempt while the provider was down has taken a number.
      const id = await query(context, "gitea", "SELECT id FROM login_source");
      await inPod(`gitea admin auth update-oauth --id ${id} --admin-group family`);
      const stored = "SELECT cfg::json->>'AdminGroup' FROM login_source";
      context.check("a changed stored setting", await query(context, "gitea", stored), "family");
      await restartWith(context, { ...entry, login: { groups: carol.groups } });
      context.check("the stack file wins", await query(context, "gitea", stored), "admins");
      await context.eventually("a person of an own group is a user", 403, () =>
        logIn(context, provider, carol),
      );
    } finally {
      provider.stop();
    }
    await stop(context, "gitea");
    await context.step("a Gitea with SQLite", () => keepsSqlite(context));
  },
};
