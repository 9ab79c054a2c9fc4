export * from "../../../components/home/daemonSet";
