export {
  factsVariable,
  parseFacts,
  reportFact,
  type RunFact,
} from "../../../config/base/pulumi/runFacts";
