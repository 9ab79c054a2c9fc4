import { features } from "../platform/features";
import { servePack } from "./pack";

servePack(features);
