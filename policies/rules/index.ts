import type { Policies } from "@pulumi/policy";
import { monthlyCostIsShown } from "./cost/monthlyCostIsShown";
import { monthlyCostIsWithinBudget } from "./cost/monthlyCostIsWithinBudget";
import { nameServersOwnNoDatabase } from "./dns/nameServersOwnNoDatabase";
import { recordsComeFromRoutes } from "./dns/recordsComeFromRoutes";
import { routesHaveNoOtherRecords } from "./dns/routesHaveNoOtherRecords";
import { zonesAreNotTransferred } from "./dns/zonesAreNotTransferred";
import { zonesAreProvedByDns } from "./dns/zonesAreProvedByDns";
import { certificatesComeFromOneAuthority } from "./network/certificatesComeFromOneAuthority";
import { ciliumIsNotManagedByFlux } from "./network/ciliumIsNotManagedByFlux";
import { ciliumTunnelsWithVxlan } from "./network/ciliumTunnelsWithVxlan";
import { ciliumVersionIsSupported } from "./network/ciliumVersionIsSupported";
import { clusterEndpointIsKubePrism } from "./network/clusterEndpointIsKubePrism";
import { homeApplicationsStayInTheLan } from "./network/homeApplicationsStayInTheLan";
import { routesCanBeLoaded } from "./network/routesCanBeLoaded";
import { routesStayLoadable } from "./network/routesStayLoadable";
import { ingressesAreServed } from "./network/ingressesAreServed";
import { kubeSpanEndpointsAreFiltered } from "./network/kubeSpanEndpointsAreFiltered";
import { kubeSpanIsEnabled } from "./network/kubeSpanIsEnabled";
import { kubeSpanPortIsOpen } from "./network/kubeSpanPortIsOpen";
import { kubeconfigLeadsToVps } from "./network/kubeconfigLeadsToVps";
import { loadBalancersAreServed } from "./network/loadBalancersAreServed";
import { metadataServiceIsDenied } from "./network/metadataServiceIsDenied";
import { mtuFitsTheMesh } from "./network/mtuFitsTheMesh";
import { nodesReachHostPorts } from "./network/nodesReachHostPorts";
import { openPortsAreAllowlisted } from "./network/openPortsAreAllowlisted";
import { overridesKeepTheClusterWorking } from "./network/overridesKeepTheClusterWorking";
import { publishedNamesHaveCertificates } from "./network/publishedNamesHaveCertificates";
import { rejectedNetworksAreAbsent } from "./network/rejectedNetworksAreAbsent";
import { serversAreBehindManagedFirewalls } from "./network/serversAreBehindManagedFirewalls";
import { trafficIsEncryptedOnce } from "./network/trafficIsEncryptedOnce";
import { disksAreNamedLastingly } from "./nodes/disksAreNamedLastingly";
import { etcdToleratesTheDistance } from "./nodes/etcdToleratesTheDistance";
import { homeMachinesStayOnTheirHost } from "./nodes/homeMachinesStayOnTheirHost";
import { hostNamesArePinned } from "./nodes/hostNamesArePinned";
import { kubernetesVersionsFit } from "./nodes/kubernetesVersionsFit";
import { machinesSelectTheirDisk } from "./nodes/machinesSelectTheirDisk";
import { mirrorsFallBackToUpstream } from "./nodes/mirrorsFallBackToUpstream";
import { nodeAddressesArePinned } from "./nodes/nodeAddressesArePinned";
import { nodeLeftoversAreAbsent } from "./nodes/nodeLeftoversAreAbsent";
import { nodeNamesAndAddressesAreUnique } from "./nodes/nodeNamesAndAddressesAreUnique";
import { nodesAreNotScripted } from "./nodes/nodesAreNotScripted";
import { nodesRunOneTalosVersion } from "./nodes/nodesRunOneTalosVersion";
import { onlyVpsNodesArePublic } from "./nodes/onlyVpsNodesArePublic";
import { schematicsFitTheirNodes } from "./nodes/schematicsFitTheirNodes";
import { serversAreAsAgreed } from "./nodes/serversAreAsAgreed";
import { serversBootWithoutUserData } from "./nodes/serversBootWithoutUserData";
import { serversKeepTheirMachine } from "./nodes/serversKeepTheirMachine";
import { systemDisksAreNotBackedUp } from "./nodes/systemDisksAreNotBackedUp";
import { exemptionsAreCurrent } from "./pack/exemptionsAreCurrent";
import { uncheckedValuesAreListed } from "./pack/uncheckedValuesAreListed";
import { controlPlanesAreSplitOverSites } from "./placement/controlPlanesAreSplitOverSites";
import { criticalServicesStayOnVps } from "./placement/criticalServicesStayOnVps";
import { devicePluginStaysOnGpuNodes } from "./placement/devicePluginStaysOnGpuNodes";
import { disruptionBudgetsKeepQuorum } from "./placement/disruptionBudgetsKeepQuorum";
import { gatewayListensOnVpsOnly } from "./placement/gatewayListensOnVpsOnly";
import { gpuIsClaimedOnce } from "./placement/gpuIsClaimedOnce";
import { gpuPodsRunOnGpuNodes } from "./placement/gpuPodsRunOnGpuNodes";
import { heavyServicesStayAtHome } from "./placement/heavyServicesStayAtHome";
import { losingHomeLeavesQuorum } from "./placement/losingHomeLeavesQuorum";
import { losingOneVpsKeepsServices } from "./placement/losingOneVpsKeepsServices";
import { nodesAreLabelledWithTheirSite } from "./placement/nodesAreLabelledWithTheirSite";
import { placementIsChecked } from "./placement/placementIsChecked";
import { podsCanBeScheduled } from "./placement/podsCanBeScheduled";
import { podsFitTheirNodes } from "./placement/podsFitTheirNodes";
import { quorumMembersAreKeptApart } from "./placement/quorumMembersAreKeptApart";
import { quorumMembersAreOdd } from "./placement/quorumMembersAreOdd";
import { quorumMembersAreSplitOverSites } from "./placement/quorumMembersAreSplitOverSites";
import { raftMembersAreAddressable } from "./placement/raftMembersAreAddressable";
import { sitesAreRequiredNotPreferred } from "./placement/sitesAreRequiredNotPreferred";
import { bitnamiIsAbsent } from "./pods/bitnamiIsAbsent";
import { chartsAreKnown } from "./pods/chartsAreKnown";
import { chartsArePinned } from "./pods/chartsArePinned";
import { chartsAreRendered } from "./pods/chartsAreRendered";
import { containersHaveMemoryLimits } from "./pods/containersHaveMemoryLimits";
import { hostAccessIsAllowlisted } from "./pods/hostAccessIsAllowlisted";
import { imagesArePinned } from "./pods/imagesArePinned";
import { modelServerIsBehindItsProxy } from "./pods/modelServerIsBehindItsProxy";
import { privilegedNamespacesAreAllowlisted } from "./pods/privilegedNamespacesAreAllowlisted";
import { singleWritersAreRecreated } from "./pods/singleWritersAreRecreated";
import { credentialsAreNotLiterals } from "./secrets/credentialsAreNotLiterals";
import { externalSecretsAreRefreshedAsAgreed } from "./secrets/externalSecretsAreRefreshedAsAgreed";
import { identitiesOutliveTheCluster } from "./secrets/identitiesOutliveTheCluster";
import { secretsComeFromComponents } from "./secrets/secretsComeFromComponents";
import { vaultKeepsOneStorage } from "./secrets/vaultKeepsOneStorage";
import { claimsHaveAnAllowance } from "./storage/claimsHaveAnAllowance";
import { claimsKeepAgreedSizes } from "./storage/claimsKeepAgreedSizes";
import { claimsNameTheirClass } from "./storage/claimsNameTheirClass";
import { claimsPerSiteAreBounded } from "./storage/claimsPerSiteAreBounded";
import { hetznerVolumesAreCapped } from "./storage/hetznerVolumesAreCapped";
import { hetznerVolumesAreFew } from "./storage/hetznerVolumesAreFew";
import { localPathIsForReplicatedData } from "./storage/localPathIsForReplicatedData";
import { proxmoxClaimsHaveOneWriter } from "./storage/proxmoxClaimsHaveOneWriter";
import { rejectedStorageIsAbsent } from "./storage/rejectedStorageIsAbsent";
import { replicatedDataIsLocal } from "./storage/replicatedDataIsLocal";
import { storageBelongsToItsSite } from "./storage/storageBelongsToItsSite";
import { storageStaysOnOneSite } from "./storage/storageStaysOnOneSite";
import { volumesAreRetained } from "./storage/volumesAreRetained";
import { vpsHasOneDatabase } from "./storage/vpsHasOneDatabase";

/**
 * Every rule, in the order in which a preview shows them: placement, nodes, network, DNS, pods,
 * storage, cost, secrets, features.
 */
export const rulesWith = (ofFeatures: Policies): Policies => [
  controlPlanesAreSplitOverSites,
  losingHomeLeavesQuorum,
  losingOneVpsKeepsServices,
  criticalServicesStayOnVps,
  heavyServicesStayAtHome,
  sitesAreRequiredNotPreferred,
  podsCanBeScheduled,
  podsFitTheirNodes,
  placementIsChecked,
  nodesAreLabelledWithTheirSite,
  quorumMembersAreOdd,
  quorumMembersAreSplitOverSites,
  quorumMembersAreKeptApart,
  disruptionBudgetsKeepQuorum,
  raftMembersAreAddressable,
  gatewayListensOnVpsOnly,
  gpuPodsRunOnGpuNodes,
  devicePluginStaysOnGpuNodes,
  gpuIsClaimedOnce,
  onlyVpsNodesArePublic,
  nodeNamesAndAddressesAreUnique,
  serversAreAsAgreed,
  serversKeepTheirMachine,
  serversBootWithoutUserData,
  homeMachinesStayOnTheirHost,
  systemDisksAreNotBackedUp,
  nodesAreNotScripted,
  nodesRunOneTalosVersion,
  schematicsFitTheirNodes,
  kubernetesVersionsFit,
  hostNamesArePinned,
  nodeAddressesArePinned,
  etcdToleratesTheDistance,
  disksAreNamedLastingly,
  machinesSelectTheirDisk,
  nodeLeftoversAreAbsent,
  mirrorsFallBackToUpstream,
  kubeSpanIsEnabled,
  kubeSpanEndpointsAreFiltered,
  mtuFitsTheMesh,
  clusterEndpointIsKubePrism,
  kubeconfigLeadsToVps,
  kubeSpanPortIsOpen,
  openPortsAreAllowlisted,
  serversAreBehindManagedFirewalls,
  ciliumTunnelsWithVxlan,
  ciliumVersionIsSupported,
  ciliumIsNotManagedByFlux,
  trafficIsEncryptedOnce,
  overridesKeepTheClusterWorking,
  rejectedNetworksAreAbsent,
  metadataServiceIsDenied,
  publishedNamesHaveCertificates,
  homeApplicationsStayInTheLan,
  loadBalancersAreServed,
  ingressesAreServed,
  routesCanBeLoaded,
  routesStayLoadable,
  nodesReachHostPorts,
  certificatesComeFromOneAuthority,
  nameServersOwnNoDatabase,
  zonesAreNotTransferred,
  zonesAreProvedByDns,
  recordsComeFromRoutes,
  routesHaveNoOtherRecords,
  bitnamiIsAbsent,
  chartsAreRendered,
  chartsAreKnown,
  chartsArePinned,
  imagesArePinned,
  containersHaveMemoryLimits,
  hostAccessIsAllowlisted,
  privilegedNamespacesAreAllowlisted,
  singleWritersAreRecreated,
  modelServerIsBehindItsProxy,
  claimsHaveAnAllowance,
  hetznerVolumesAreCapped,
  hetznerVolumesAreFew,
  rejectedStorageIsAbsent,
  storageStaysOnOneSite,
  storageBelongsToItsSite,
  claimsNameTheirClass,
  claimsKeepAgreedSizes,
  claimsPerSiteAreBounded,
  proxmoxClaimsHaveOneWriter,
  localPathIsForReplicatedData,
  replicatedDataIsLocal,
  vpsHasOneDatabase,
  volumesAreRetained,
  monthlyCostIsWithinBudget,
  // After the budget rule, whose settings it uses.
  monthlyCostIsShown,
  identitiesOutliveTheCluster,
  vaultKeepsOneStorage,
  secretsComeFromComponents,
  credentialsAreNotLiterals,
  externalSecretsAreRefreshedAsAgreed,
  ...ofFeatures,
  // Last, because they report the notes of all other rules.
  exemptionsAreCurrent,
  uncheckedValuesAreListed,
];

/** The rules of the core. */
export const rules: Policies = rulesWith([]);
