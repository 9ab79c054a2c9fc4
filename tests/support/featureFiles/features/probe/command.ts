import type { FeatureCommand } from "../../../../../cli/stack/featureCommand";

/** Exits with the position of the forbidden name among its arguments. */
const command: FeatureCommand<{ readonly forbidden: string }> = ({ own, args }) =>
  Promise.resolve(args.indexOf(own.forbidden) + 1);

export default command;
