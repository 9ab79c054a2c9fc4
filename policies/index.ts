import { features } from "../features";
import { servePack } from "./pack";

servePack(features);
