export * from "../../../config/model/apps/readyMadeSettings";
