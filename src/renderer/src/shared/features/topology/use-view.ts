/** Keeps the graph fitted to its area until the user pans or zooms. The Fit button turns automatic fitting on again. */
import { useReactFlow, useStore } from '@xyflow/react';
import { useCallback, useEffect, useRef, useState } from 'react';
import { fireAndForget } from '../../event-handlers.ts';
import type { Box, Size } from './geometry.ts';
import { useParsed } from './use-parsed.ts';
import { fitBox, textScaleAt, type Viewport } from './viewport.ts';

export type View = {
  /** The factor by which text is enlarged to stay legible. */
  textScale: number;
  /** False until the graph has been fitted for the first time. */
  isFitted: boolean;
  fit: () => void;
  zoomBy: (factor: number) => void;
  /**
   * Handler for React Flow's `onMove`. Turns automatic fitting off when the user moves the view. React Flow passes an
   * event only in that case.
   */
  onMove: (event: unknown) => void;
};

/** `focus` is the element that must stay in view if the whole `box` does not fit. */
export function useView(box: Box, { width, height }: Size, focus: Box | null): View {
  const fitted = useParsed<Viewport>(JSON.stringify(fitBox(box, { width, height }, focus)));
  const { setViewport, zoomTo, getZoom } = useReactFlow();
  const isUserPositioned = useRef(false);
  const [isFitted, setFitted] = useState(false);
  const fit = useCallback(() => {
    if (width <= 0 || height <= 0) return;
    fireAndForget(setViewport(fitted).then(() => setFitted(true)));
  }, [fitted, width, height, setViewport]);
  useEffect(() => {
    if (!isUserPositioned.current) fit();
  }, [fit]);
  const onMove = useCallback((event: unknown) => {
    if (event) isUserPositioned.current = true;
  }, []);
  return {
    textScale: useStore(({ transform: [, , zoom] }) => textScaleAt(zoom)),
    isFitted,
    fit: () => {
      isUserPositioned.current = false;
      fit();
    },
    zoomBy: (factor) => {
      isUserPositioned.current = true;
      fireAndForget(zoomTo(getZoom() * factor));
    },
    onMove,
  };
}
