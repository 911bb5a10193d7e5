// The address after '#' holds the state of the page, so that a place in it can be sent to someone. Parts of the page share
// it: each reads and writes members of its own, and leaves the others as they are.

export function readAddress() {
  return new URLSearchParams(location.hash.slice(1));
}

// Sets the members in `names` to what `members` has of them: [["t", "1.5s"], ...]. Browsers refuse more than a few changes
// a second.
export function writeAddress(names, members) {
  const others = [...readAddress()].filter(([name]) => !names.includes(name));
  const hash = [...others, ...members].map(([name, value]) => `${name}=${encode(value)}`).join("&");
  history.replaceState(null, "", hash ? `#${hash}` : `${location.pathname}${location.search}`);
}

// Lists are to be read: "hide=c0,n2".
function encode(value) {
  return encodeURIComponent(value).replaceAll("%2C", ",");
}

// "12.5s", "80ms" or seconds, as ns; null if it is no time.
export function timeFrom(text) {
  const parts = /^(-?(?:\d+\.?\d*|\.\d+)) *(ns|us|ms|s)?$/.exec(text ?? "");
  return parts ? Number(parts[1]) * {ns: 1, us: 1e3, ms: 1e6, s: 1e9}[parts[2] ?? "s"] : null;
}

export function timeText(ns) {
  return `${Number((ns / 1e9).toFixed(9))}s`;
}
