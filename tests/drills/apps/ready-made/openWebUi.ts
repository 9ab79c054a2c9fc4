import { type JsonObject, objectsAt, textAt } from "../../../../base/json";
import { becomesReady, type Context, type PodDrill } from "../../grounds/realNode/pods/podDrill";
import type { Image } from "../../grounds/realNode/images";
import {
  deployStack,
  sectionsOf,
  type Entry,
  firstLogin,
  imageOf,
  restartWith,
  stop,
  versionOf,
} from "../../grounds/realNode/ready-made/deployment";
import {
  answerIn,
  model,
  modelServerImages,
  question,
  sectionsWith,
  withModelServer,
} from "./modelServer";
import { postgresImage, query } from "../../grounds/realNode/ready-made/postgres";
import { type Person, Provider } from "../../grounds/realNode/ready-made/provider";
import { bearer, Visitor } from "../../grounds/realNode/ready-made/visitor";

const hostname = "chat.example.org";
const entry: Entry = { use: "open-webui", hostname };

/** Several GiB that serve only local embeddings, speech, documents and other vector stores. */
const unused = [
  "accelerate,sentence-transformers,transformers,sentencepiece,einops,faster-whisper,onnxruntime",
  "rapidocr,opencv-python-headless,chromadb,pyarrow,pandas,opensearch-py",
];

const image: Image = {
  name: imageOf("open-webui"),
  debian: ["libstdc++6"],
  python: "3.12",
  pypi: [
    `without=${unused.join(",")}`,
    // A mirror of PyPI can lack the newest releases.
    `open-webui<=${versionOf("open-webui")}`,
    "--no-compile",
    "typer",
    "pgvector==0.4.2",
    "psycopg2-binary==2.9.12",
  ],
  entrypoint: ["open-webui", "serve"],
  env: { DATA_DIR: "/app/backend/data", SSL_CERT_FILE: "/etc/ssl/certs/ca-certificates.crt" },
};

/** Logs in through the provider. @returns the browser, and the role of its session, if it has one */
async function logIn(context: Context, provider: Provider, person: Person) {
  const browser = await Visitor.of(context, "open-webui", hostname);
  const { location } = await browser.send("/oauth/oidc/login");
  await browser.send(provider.authorize(location, person));
  return { browser, role: textAt((await browser.send("/api/v1/auths/")).json(), "role") };
}

async function checkAccounts(context: Context): Promise<void> {
  const stranger = await Visitor.of(context, "open-webui", hostname);
  const account = { name: "Eve", email: "eve@example.org", password: "password-1" };
  const signUp = await stranger.statusOf("/api/v1/auths/signup", { body: account });
  context.check("the first visitor registers", signUp, 403);
  const asks = await stranger.statusOf("/api/chat/completions", { body: question(model) });
  context.check("a stranger asks the model", asks, 401);
  const { user: email, password } = await firstLogin(context, entry);
  const signIn = (body: object) => stranger.send("/api/v1/auths/signin", { body });
  context.check("a wrong password", (await signIn({ email, password: "admin" })).status, 400);
  const headers = bearer(textAt((await signIn({ email, password })).json(), "token"));
  const users = await stranger.statusOf("/api/v1/users/", { headers });
  context.check("the first password administers", users, 200);
}

async function checkLogin(context: Context, provider: Provider): Promise<void> {
  const roleOf = async (name: string, groups: readonly string[]): Promise<string> =>
    (await logIn(context, provider, { name, groups })).role;
  const { browser, role } = await logIn(context, provider, { name: "alice", groups: ["users"] });
  context.check("the role of the first person of the login", role, "user");
  context.check("she administers", await browser.statusOf("/api/v1/users/"), 401);
  context.check("the role of an administrator", await roleOf("bob", ["admins"]), "admin");
  context.check("a person of another group", await roleOf("eve", ["guests"]), "");
  context.check("a person without a group", await roleOf("dan", []), "pending");
  const stored = `SELECT role FROM "user" WHERE email = 'alice@example.org'`;
  context.check("in PostgreSQL", await query(context, "open-webui", stored), "user");

  const bob = await logIn(context, provider, { name: "bob", groups: ["admins"] });
  const own = { id: "bobs", name: "bobs", base_model_id: model, meta: {}, params: {} };
  context.check(
    "he creates a model",
    await bob.browser.statusOf("/api/v1/models/create", { body: own }),
    200,
  );
  await context.eventually("her models", [model], async () =>
    objectsAt((await browser.send("/api/models?refresh=true")).json(), "data").map(({ id }) => id),
  );
  const completion = await browser.send("/api/chat/completions", { body: question(model) });
  context.check("the answer to her question", answerIn(completion.json()), "Paris");
}

/** A stored setting wins over its variable, unless ENABLE_PERSISTENT_CONFIG is off. */
async function checkStoredSettings(context: Context): Promise<void> {
  const { user: email, password } = await firstLogin(context, entry);
  const browser = await Visitor.of(context, "open-webui", hostname);
  const session = await browser.send("/api/v1/auths/signin", { body: { email, password } });
  const headers = bearer(textAt(session.json(), "token"));
  const page = "/api/v1/auths/admin/config";
  const read = async () => (await browser.send(page, { headers })).json() as JsonObject;
  const url = async () => textAt(await read(), "WEBUI_URL");
  const [stored, ours] = ["https://stored.example.org", "https://ours.example.org"];
  const body = { ...(await read()), WEBUI_URL: stored };
  context.check("a saved setting", await browser.statusOf(page, { headers, body }), 200);
  await restartWith(context, { ...entry, env: { WEBUI_URL: ours } });
  await context.eventually("the stored setting wins", stored, url);
  const env = { WEBUI_URL: ours, ENABLE_PERSISTENT_CONFIG: "false" };
  await restartWith(context, { ...entry, env });
  await context.eventually("without ENABLE_PERSISTENT_CONFIG, the stack file wins", ours, url);
}

export const openWebUi: PodDrill = {
  name: "models open-webui",
  description:
    "Open WebUI has no registration, logs people in, and answers from the cluster's model",
  images: [image, postgresImage, ...modelServerImages],
  run: async (context) => {
    const { inference } = sectionsWith([model]);
    await deployStack(context, { ...sectionsOf([entry]), inference }, [entry.use]);
    await context.step("it starts while the provider and the model are down", () =>
      becomesReady(context, "open-webui"),
    );
    await checkAccounts(context);
    const provider = new Provider(
      "app-open-webui",
      `https://${hostname}/oauth/oidc/login/callback`,
    );
    await provider.start(context.stage.authority);
    try {
      await withModelServer(context, () => checkLogin(context, provider));
    } finally {
      provider.stop();
    }
    await checkStoredSettings(context);
    await stop(context, "open-webui");
  },
};
