import type { PriceRegion } from "../../model/cost/priceTable";

/** Resources of a Hetzner server type, and the regions that sell it. */
export interface ServerType {
  readonly cores: number;
  readonly memoryGiB: number;
  readonly diskGiB: number;
  readonly soldIn: readonly PriceRegion[];
}

const us = ["us"] as const;
const eu = ["eu"] as const;
const euAndAsia = ["eu", "ap"] as const;
const everywhere = ["eu", "us", "ap"] as const;

/** The x86 server types with at least two cores, 2 GiB of memory and 40 GiB of disk, which Talos needs. */
export const serverTypes = {
  cpx11: { cores: 2, memoryGiB: 2, diskGiB: 40, soldIn: us },
  cpx21: { cores: 3, memoryGiB: 4, diskGiB: 80, soldIn: us },
  cpx31: { cores: 4, memoryGiB: 8, diskGiB: 160, soldIn: us },
  cpx41: { cores: 8, memoryGiB: 16, diskGiB: 240, soldIn: us },
  cpx51: { cores: 16, memoryGiB: 32, diskGiB: 360, soldIn: us },
  ccx13: { cores: 2, memoryGiB: 8, diskGiB: 80, soldIn: everywhere },
  ccx23: { cores: 4, memoryGiB: 16, diskGiB: 160, soldIn: everywhere },
  ccx33: { cores: 8, memoryGiB: 32, diskGiB: 240, soldIn: everywhere },
  cpx22: { cores: 2, memoryGiB: 4, diskGiB: 80, soldIn: euAndAsia },
  cpx32: { cores: 4, memoryGiB: 8, diskGiB: 160, soldIn: euAndAsia },
  cpx42: { cores: 8, memoryGiB: 16, diskGiB: 320, soldIn: euAndAsia },
  cpx52: { cores: 12, memoryGiB: 24, diskGiB: 480, soldIn: euAndAsia },
  cpx62: { cores: 16, memoryGiB: 32, diskGiB: 640, soldIn: euAndAsia },
  cx23: { cores: 2, memoryGiB: 4, diskGiB: 40, soldIn: eu },
  cx33: { cores: 4, memoryGiB: 8, diskGiB: 80, soldIn: eu },
  cx43: { cores: 8, memoryGiB: 16, diskGiB: 160, soldIn: eu },
  cx53: { cores: 16, memoryGiB: 32, diskGiB: 320, soldIn: eu },
} as const satisfies Record<string, ServerType>;
