import { textAt } from "../../../../base/json";
import { becomesReady, type Context, type PodDrill } from "../../grounds/realNode/pods/podDrill";
import type { Image } from "../../grounds/realNode/images";
import {
  deploy,
  type Entry,
  firstLogin,
  imageOf,
  otherPassword,
  restartWith,
  stop,
  versionOf,
} from "../../grounds/realNode/ready-made/deployment";
import { clientOf, logIn } from "../../grounds/realNode/ready-made/homeAssistant";
import { bearer, Visitor } from "../../grounds/realNode/ready-made/visitor";

const hostname = "house.example.org";
const entry: Entry = { use: "home-assistant", hostname };

export const homeAssistantImage: Image = {
  name: imageOf("home-assistant"),
  python: "3.14",
  pypi: [
    "--no-compile",
    `homeassistant==${versionOf("home-assistant")}`,
    "home-assistant-frontend==20260729.7",
    "aiohasupervisor==0.6.0",
  ],
  // The integrations for speech, cameras and discovery lack their packages, and the node cannot download them.
  entrypoint: ["python3", "-m", "homeassistant", "--config", "/config", "--skip-pip"],
  env: { HOME: "/config" },
};

async function refusesStrangers(context: Context, stranger: Visitor): Promise<void> {
  const body = {
    ...clientOf(stranger),
    name: "Eve",
    username: "eve",
    password: "password-1",
    language: "en",
  };
  await context.eventually("a visitor becomes the owner", 403, () =>
    stranger.statusOf("/api/onboarding/users", { body }),
  );
  context.check("a stranger reads the states", await stranger.statusOf("/api/states"), 401);
}

export const homeAssistant: PodDrill = {
  name: "home-assistant",
  description: "Home Assistant has its owner, trusts only the Gateway, and runs an automation",
  images: [homeAssistantImage],
  run: async (context) => {
    await deploy(context, entry);
    await context.step("it starts", () => becomesReady(context, "home-assistant"));
    const browser = await Visitor.of(context, "home-assistant", hostname);
    await refusesStrangers(context, browser);
    // Only the Service gives the drill's requests an address of the pod network.
    const [pod] = await context.stage.pods("home-assistant");
    const other = new Visitor(textAt(pod, "status", "podIP"), hostname, 8123);
    context.check("a proxy outside the pod network", await other.statusOf("/manifest.json"), 400);
    const { user, password } = await firstLogin(context, entry);
    context.check("a wrong password", await logIn(browser, user, "admin"), "invalid_auth");
    const headers = bearer(await logIn(browser, user, password));
    const read = async (path: string) => (await browser.send(path, { headers })).json();
    const isRunning = () =>
      context.eventually("its state", "RUNNING", async () =>
        textAt(await read("/api/config"), "state"),
      );
    await isRunning();

    const automation = {
      alias: "Bell",
      triggers: [{ trigger: "state", entity_id: "binary_sensor.door", to: "on" }],
      actions: [
        { action: "scene.create", data: { scene_id: "rung", entities: { "light.hall": "on" } } },
      ],
    };
    const saved = await browser.statusOf("/api/config/automation/config/bell", {
      headers,
      body: automation,
    });
    context.check("the owner saves an automation", saved, 200);

    await restartWith(context, { ...entry, ...otherPassword });
    await refusesStrangers(context, browser);
    context.check(
      "the stored password stays",
      await logIn(browser, user, otherPassword.env.ADMIN_PASSWORD),
      "invalid_auth",
    );
    await isRunning();
    await context.eventually("a new pod has the session and the automation", "on", async () =>
      textAt(await read("/api/states/automation.bell"), "state"),
    );
    const scene = () => browser.statusOf("/api/states/scene.rung", { headers });
    context.check("its scene before the door opens", await scene(), 404);
    await browser.send("/api/states/binary_sensor.door", { headers, body: { state: "on" } });
    await context.eventually("and afterwards", 200, scene);
    await stop(context, "home-assistant");
  },
};
