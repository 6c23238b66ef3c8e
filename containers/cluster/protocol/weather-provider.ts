/** The addresses of the weather provider. */
export const GEOCODING_URL_DEFAULT = 'https://geocoding-api.open-meteo.com';
export const FORECAST_URL_DEFAULT = 'https://api.open-meteo.com';
/** Matches an HTTP or HTTPS URL without a query or fragment. */
export const BASE_URL = /^https?:\/\/[^\s?#]+$/;
