import { definitions } from "./schema";

export const mariaDbDefinitions = definitions(
  "k8s.mariadb.com/v1alpha1",
  "Namespaced",
  "MariaDB",
  "Database",
  "User",
  "Grant",
  "SqlJob",
  "PhysicalBackup",
);
