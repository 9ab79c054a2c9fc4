export * from "../../../config/model/apps/readyMade";
