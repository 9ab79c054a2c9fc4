import type { FeatureComponent } from "../../components/features/context";
import { exportedResources } from "../../config/base/pulumi/stackState";
import { warn } from "../../config/problems/wording";
import { scopeNote } from "./scopeNote";
import type { Admission } from "./schema";

const component: FeatureComponent<Admission> = ({ own }) => {
  const note = scopeNote(own, exportedResources);
  if (note !== undefined) void warn(note);
  return {};
};

export default component;
