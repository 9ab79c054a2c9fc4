import { cleanForm } from "../../../config/sections/values/cleanForm";
import type { Feature } from "../../plans/feature";
import { checkSite } from "../../plans/siteCheck";
import type { Problem } from "../../../config/problems/problem";
import { unrestricted } from "../login/restrictedClients";
import { loginSchema } from "../login/schema";
import { client } from "./plan";
import type { Harbor } from "./schema";

function groupProblems(section: unknown): readonly Problem[] {
  const login = loginSchema.safeParse(cleanForm(loginSchema, section)).data;
  if (login === undefined) return [];
  const groups = [login.adminGroup, login.userGroup];
  const reason = "Harbor gives each of them an account";
  return unrestricted({ path: "harbor", client, groups, reason }, login.provider);
}

export const checkHarbor: NonNullable<Feature<Harbor>["check"]> = (
  { site },
  core,
  _enabled,
  written,
) => [...checkSite("harbor.site", site, core), ...groupProblems(written?.["login"])];
