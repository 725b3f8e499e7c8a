// Icons, as SVG paths on a grid of 24 by 24.
const drawings = {
  gauge: "M4 18a9 9 0 1 1 16 0zM12 14l4-5",
  person: "M12 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM4 20c1-4 4-5 8-5s7 1 8 5",
  list: "M9 6h11M9 12h11M9 18h11M4 6h1M4 12h1M4 18h1",
  plus: "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18zM12 8v8M8 12h8",
  network: "M9 3h6v5H9zM3 16h6v5H3zM15 16h6v5h-6zM12 8v4M6 16v-4h12v4",
  tiles: "M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h6v6h-6z",
  wallet: "M3 6h18v13H3zM3 10h18M15 15h3",
  shield: "M12 3l8 3v6c0 5-4 8-8 9-4-1-8-4-8-9V6zM9 12l2 2 4-4",
  page: "M6 3h9l4 4v14H6zM9 12h7M9 16h7",
  home: "M3 11l9-8 9 8M5 10v10h5v-6h4v6h5V10",
  key: "M8 11a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9zM11 12l9-8M16 8l3 3",
  building: "M5 21V3h10v18M15 9h4v12M3 21h18M9 7h2M9 11h2M9 15h2",
  folder: "M3 5h6l2 3h10v11H3z",
  box: "M12 3l8 4v10l-8 4-8-4V7zM4 7l8 4 8-4M12 11v10",
  screen: "M3 4h18v13H3zM8 21h8M7 8l3 2.5L7 13M12 13h4",
  chart: "M4 4v16h16M9 16v-4M13 16V7M17 16v-6",
  ticket: "M3 6h18v4a2 2 0 0 0 0 4v4H3v-4a2 2 0 0 0 0-4zM10 15l4-6",
  tag: "M3 3h8l10 10-8 8L3 11zM7 7h1",
  download: "M12 4v11M7 11l5 5 5-5M5 20h14",
  upload: "M12 16V5M7 9l5-5 5 5M5 20h14",
  moon: "M20 14A8 8 0 1 1 10 4a7 7 0 0 0 10 10z",
  menu: "M4 6h16M4 12h16M4 18h16",
};

export type IconName = keyof typeof drawings;

export function Icon({ of }: { of: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden>
      <path d={drawings[of]} />
    </svg>
  );
}
