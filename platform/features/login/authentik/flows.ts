import { type Entry, find, keyOf, type Tag } from "./entries";

/** What the default blueprints of Authentik create, and ours refers to. */
export const defaults = {
  authentication: "default-authentication-flow",
  authorization: "default-provider-authorization-implicit-consent",
  // Authentik's flow for providers would keep its own session.
  invalidation: "default-invalidation-flow",
  identification: "default-authentication-identification",
  password: "default-authentication-password",
  prompt: "default-password-change-prompt",
  write: "default-password-change-write",
} as const;

export const flowModel = "authentik_flows.flow";
const identificationModel = "authentik_stages_identification.identificationstage";
const linkFlow = "hybrid-set-password";
const resetFlow = "hybrid-reset-password";

interface Condition {
  readonly name: string;
  /** Python. Authentik evaluates it at each request to the stage, with the person in `request.user`. */
  readonly expression: string;
  readonly runsOnError: boolean;
}

/** A stage of a flow, by default of the login, and the policy that decides whether it runs. */
export const stageIf = (
  order: number,
  stage: Tag,
  { name, expression, runsOnError }: Condition,
  target = find(flowModel, "slug", defaults.authentication),
): readonly Entry[] => [
  {
    model: "authentik_flows.flowstagebinding",
    id: `binding ${name}`,
    identifiers: { target, stage, order },
    attrs: { evaluate_on_plan: false, re_evaluate_policies: true },
  },
  {
    model: "authentik_policies_expression.expressionpolicy",
    id: `condition ${name}`,
    identifiers: { name: `hybrid-${name}` },
    attrs: { expression },
  },
  {
    model: "authentik_policies.policybinding",
    identifiers: { target: keyOf(`binding ${name}`), policy: keyOf(`condition ${name}`), order: 0 },
    attrs: { enabled: true, negate: false, failure_result: runsOnError },
  },
];

/** It ends without a login, so that no link gets past a second factor. */
function passwordFlow(slug: string, title: string, first: readonly Tag[] = []): readonly Entry[] {
  const stages = [
    ...first,
    find("authentik_stages_prompt.promptstage", "name", defaults.prompt),
    // It creates no user, so a visitor without a link changes nothing.
    find("authentik_stages_user_write.userwritestage", "name", defaults.write),
  ];
  return [
    {
      model: flowModel,
      id: slug,
      identifiers: { slug },
      attrs: {
        name: title,
        title,
        designation: "recovery",
        authentication: "require_unauthenticated",
      },
    },
    ...stages.map((stage, order) => ({
      model: "authentik_flows.flowstagebinding",
      identifiers: { target: keyOf(slug), stage, order },
    })),
  ];
}

const userFields = { user_fields: ["email", "username"] };

/** "Forgot username or password?" on the login page. */
const resetByMail: readonly Entry[] = [
  {
    model: identificationModel,
    id: "identification",
    identifiers: { name: "hybrid-identification" },
    attrs: userFields,
  },
  {
    model: "authentik_stages_email.emailstage",
    id: "mail",
    identifiers: { name: "hybrid-mail" },
    attrs: {
      use_global_settings: true,
      subject: "Set your password",
      // Otherwise a removed person could return.
      activate_user_on_success: false,
    },
  },
  ...passwordFlow(resetFlow, "Reset your password", [keyOf("identification"), keyOf("mail")]),
  {
    model: identificationModel,
    identifiers: { name: defaults.identification },
    attrs: { ...userFields, recovery_flow: keyOf(resetFlow) },
  },
];

/** Without the condition, Authentik can fail on the deletion of a flow that does not exist. */
const noResetByMail: Entry = {
  model: flowModel,
  state: "absent",
  conditions: [find(flowModel, "slug", resetFlow)],
  identifiers: { slug: resetFlow },
};

/** "Forgot password?" on the page of the password opens the flow of the links, but without a person. */
const withoutLink = (hasRelay: boolean): readonly Entry[] => [
  {
    model: "authentik_stages_deny.denystage",
    id: "no link",
    identifiers: { name: "hybrid-no-link" },
    attrs: {
      deny_message: hasRelay
        ? 'To get a link by mail, open the login again, and choose "Forgot username or password?" before you enter your name.'
        : "Ask your administrator for a new link that sets your password.",
    },
  },
  ...stageIf(
    -1,
    keyOf("no link"),
    {
      name: "no-link",
      expression: 'return "pending_user" not in request.context["flow_plan"].context',
      runsOnError: false,
    },
    keyOf(linkFlow),
  ),
];

/** The flow behind the links that set a password, and with a relay the one that mails such a link. */
export const passwordFlows = (hasRelay: boolean): readonly Entry[] => [
  ...passwordFlow(linkFlow, "Set your password"),
  ...withoutLink(hasRelay),
  {
    model: "authentik_brands.brand",
    identifiers: { default: true },
    attrs: { flow_recovery: keyOf(linkFlow) },
  },
  ...(hasRelay ? resetByMail : [noResetByMail]),
];
