import { useLayoutEffect, useRef, useState } from "preact/hooks";

// Pictures are drawn for the width that they get, so that their texts keep their size on a phone.
export function useWidth() {
  const box = useRef<HTMLDivElement>(null);
  const [width, set] = useState(320);
  useLayoutEffect(() => {
    const measure = () => set(box.current?.clientWidth || 320);
    const observer = new ResizeObserver(measure);
    observer.observe(box.current!);
    measure();
    return () => observer.disconnect();
  }, []);
  return { box, width };
}
