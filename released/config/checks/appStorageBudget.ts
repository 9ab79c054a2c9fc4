import type { Check } from "../../../config/checks/common/check";

/** @deprecated Reports nothing. The policy `monthly-cost-is-within-budget` counts the volumes. */
export const appStorageBudget: Check = () => [];
