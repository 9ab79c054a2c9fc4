import { FixableError } from "../../../base/fixableError";
import { adminNetworks } from "../../../config/checks/network/adminNetworks";
import { hostBits } from "../../../config/checks/network/networks";
import { placeholderProblems } from "../../../config/checks/input/placeholders";
import { createBill, totalEuros } from "../../../config/model/cost/bill";
import { hostOrNetwork } from "../../../config/sections/values/formats";
import { hetznerPrices } from "../../../config/model/cost/hetznerPrices";
import { serverPrice } from "../../../config/model/cost/lookup";
import { type ServerType, serverTypes } from "../../../config/sections/values/serverTypes";
import { costThresholds } from "../../../policies/engine/costSettings";
import { UnavailableError } from "../../base/unavailableError";
import { publicAddress } from "../../deploy/adminAddress/publicAddress";
import { InvalidAnswer, listIn, parseAnswer, refuseProblems } from "../../deploy/interview/answers";
import type { Interview } from "../../deploy/interview/interview";
import type { Hetzner, ServerOffer } from "../../stack/vendors/hetzner";
import type { StackDocument } from "./stackDocument";

const locations: Readonly<Record<string, string>> = {
  fsn1: "Falkenstein, Germany",
  nbg1: "Nuremberg, Germany",
  hel1: "Helsinki, Finland",
  ash: "Ashburn, USA",
  hil: "Hillsboro, USA",
  sin: "Singapore",
};

const sizes: Readonly<Record<string, ServerType | undefined>> = serverTypes;
const tokenLength = 64;

const tokenSource =
  "your project at https://console.hetzner.cloud, open Security, API tokens, and generate a token with Read & Write";

async function checkedToken(hetzner: Hetzner, token: string): Promise<string> {
  const fix = `in ${tokenSource}`;
  if (token.length !== tokenLength || !/^[\w-]+$/.test(token)) {
    const got = token.length === tokenLength ? "other characters" : `${token.length} characters`;
    throw new InvalidAnswer(
      `expected a token of ${tokenLength} letters and digits, got ${got}`,
      fix,
    );
  }
  const permissions = await hetzner.withToken(token).permissions();
  if (permissions === "read and write") return token;
  const seen =
    permissions === "read" ? "the token is read-only" : "Hetzner does not know the token";
  throw new InvalidAnswer(seen, fix);
}

/** The offers of the price table, for a trial. */
const listedOffers = (): readonly ServerOffer[] =>
  Object.keys(locations).flatMap((location) =>
    Object.keys(serverTypes).flatMap((type) => {
      const price = serverPrice(hetznerPrices, { serverType: type, location });
      return price === undefined ? [] : { type, location, monthly: price.euros, currency: "EUR" };
    }),
  );

/** Makes the preview show Hetzner's price, and the budget allow the choice. */
function setCost(document: StackDocument, offer: ServerOffer): void {
  const { type: serverType, location, monthly, currency } = offer;
  const listed = serverPrice(hetznerPrices, { serverType, location })?.euros;
  const isEuros = currency === "EUR";
  const offered = isEuros ? monthly : Math.ceil(monthly * hetznerPrices.eurosPerDollar.rate);
  // The pack refuses a server without a price. A converted price corrects none of the table.
  const isNew = listed === undefined || (isEuros && Math.abs(listed - monthly) >= 0.01);
  const monthlyEuros = isNew ? offered : undefined;
  if (isNew) document.set(["policy", "serverEuros"], { [`${serverType} in ${location}`]: offered });
  const items = document
    .nodesAt("vps")
    .flatMap(({ name }) => [
      { kind: "server", name, serverType, location, monthlyEuros, hasBackups: true } as const,
      { kind: "primaryIpv4", name, location } as const,
    ]);
  const { budgetEuros, storageBudgetEuros } = costThresholds;
  const servers = totalEuros(createBill(items, hetznerPrices).lines);
  const euros = Math.ceil(servers + storageBudgetEuros.default);
  if (euros <= budgetEuros.default) return;
  document.set(["policy", "budget"], { totalEuros: euros, vpsEuros: euros });
}

async function askServers(
  interview: Interview,
  document: StackDocument,
  offers: readonly ServerOffer[],
): Promise<void> {
  const nodes = document.nodesAt("vps");
  const places = Object.entries(locations)
    .filter(([name]) => offers.some((offer) => offer.location === name))
    .map(([value, label]) => ({ value, label: `${label} (${value})` }));
  const location = await interview.choice("location", places, { offered: places[0]?.value });
  const fitting = offers
    .filter((offer) => offer.location === location && document.acceptsServers(offer.type, location))
    .toSorted((first, second) => first.monthly - second.monthly);
  const memoryOf = (type = ""): number => sizes[type]?.memoryGiB ?? 0;
  const offered =
    fitting.find(({ type }) => memoryOf(type) >= memoryOf(nodes[0]?.serverType)) ?? fitting.at(-1);
  if (offered === undefined) {
    throw new FixableError(
      `--location: ${location} has no server type for this shape now`,
      "run 'hybrid init --location <name>' with another one",
    );
  }
  const choices = fitting.map(({ type, monthly, currency }) => ({
    value: type,
    label: `${type.padEnd(5)} ${`${sizes[type]?.cores}`.padStart(2)} cores ${`${memoryOf(type)}`.padStart(2)} GiB ${monthly.toFixed(2).padStart(7)} ${currency} a month`,
    hint: "net; backups add 20 %",
  }));
  const type = await interview.choice("serverType", choices, { offered: offered.type });
  document.set(["sites", "vps", "location"], location);
  for (const { index } of nodes) document.set(["nodes", index, "serverType"], type);
  setCost(document, fitting.find((offer) => offer.type === type) ?? offered);
}

function adminCidrsIn(answer: string): readonly string[] {
  const entries = listIn(answer);
  const adminCidrs = (entries.length === 0 ? [answer] : entries).map((entry) =>
    parseAnswer(hostOrNetwork, entry, "an IP address or a network"),
  );
  const settings = { network: { adminCidrs: [...new Set(adminCidrs)] } };
  refuseProblems([...hostBits(settings), ...adminNetworks(settings)]);
  return settings.network.adminCidrs;
}

export async function askTrialVps(interview: Interview, document: StackDocument): Promise<void> {
  await askServers(interview, document, listedOffers());
  if (!interview.has("adminCidr")) return;
  document.set(["network", "adminCidrs"], await interview.text("adminCidr", {}, adminCidrsIn));
}

/** Asks for the Hetzner site. @returns its secrets */
export async function askVpsSite(
  interview: Interview,
  document: StackDocument,
  hetzner: Hetzner,
): Promise<Readonly<Record<string, string>>> {
  const { dialog, env, interruption } = interview.setting;
  const check = (token: string): Promise<string> => checkedToken(hetzner, token);
  const hcloudToken = await interview.secret("hcloudTokenFile", check, () => {
    dialog.say(`In ${tokenSource}.`);
  });
  const hcloudCsiToken = interview.has("hcloudCsiTokenFile")
    ? await interview.secret("hcloudCsiTokenFile", check)
    : hcloudToken;
  if (hcloudCsiToken === hcloudToken) {
    dialog.say(
      "The CSI driver uses the same token. 'hybrid secret set hcloudCsiToken' gives it its own.",
    );
  }
  const offers = await interview.untilFixed(async () => {
    const known = (await hetzner.withToken(hcloudToken).offers()).filter(
      ({ type, location }) => type in sizes && location in locations,
    );
    if (known.length > 0) return known;
    throw new UnavailableError(
      "Hetzner offers no known server type",
      "see https://status.hetzner.com",
    );
  });
  await askServers(interview, document, offers);
  const offered = interview.has("adminCidr") ? undefined : await publicAddress(env, interruption);
  const cidrs = await interview.text("adminCidr", { offered, kind: "guessed" }, (answer) => {
    const adminCidrs = adminCidrsIn(answer);
    refuseProblems(placeholderProblems({ network: { adminCidrs } }));
    return adminCidrs;
  });
  document.set(["network", "adminCidrs"], cidrs);
  dialog.say("The address of a home connection can change. 'hybrid up' then offers the new one.");
  return { hcloudToken, hcloudCsiToken };
}
