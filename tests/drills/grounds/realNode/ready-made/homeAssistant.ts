import { textAt } from "../../../../../base/json";
import type { Visitor } from "./visitor";

export const clientOf = ({ origin }: Visitor) => ({ client_id: `${origin}/` });

/** Logs in as the pages of Home Assistant do. @returns the access token, or the error */
export async function logIn(browser: Visitor, username = "", password = ""): Promise<string> {
  const client = clientOf(browser);
  const start = { ...client, handler: ["homeassistant", null], redirect_uri: client.client_id };
  const flow = textAt((await browser.send("/auth/login_flow", { body: start })).json(), "flow_id");
  const body = { ...client, username, password };
  const step = (await browser.send(`/auth/login_flow/${flow}`, { body })).json();
  const code = textAt(step, "result");
  if (code === "") return textAt(step, "errors", "base");
  const form = new URLSearchParams({ ...client, grant_type: "authorization_code", code });
  return textAt((await browser.send("/auth/token", { body: form })).json(), "access_token");
}
