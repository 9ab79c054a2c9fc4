import { type Markup, markup } from "./html";

const paths = {
  cloud: "M7 19a5 5 0 0 1-.8-9.9 6 6 0 0 1 11.6 1A4.5 4.5 0 0 1 17.5 19z",
  home: "M3 11l9-8 9 8M5 9.5V20h5v-6h4v6h5V9.5",
  host: "M3 4h18v7H3zM3 13h18v7H3zM7 7.5h.01M7 16.5h.01",
  globe: "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18zM3 12h18M12 3c-5 5-5 13 0 18M12 3c5 5 5 13 0 18",
  key: "M8 11a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9zM11.5 12.5L20 4M16.5 7.5l3 3",
  network: "M9 3h6v6H9zM3 16h6v5H3zM15 16h6v5h-6zM12 9v3.5M6 16v-3.5h12V16",
  lock: "M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3",
} as const;

export type IconName = keyof typeof paths;

export const icon = (name: IconName): Markup =>
  markup`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d="${paths[name]}"/></svg>`;
