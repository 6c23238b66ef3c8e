/** Calls the speech provider and returns the resulting text. */
module.exports = async (operation, body) => {
  const response = await fetch(`http://speech:8000/v1/${operation}`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(5000),
  });
  if (!response.ok) throw new Error(`speech provider returned ${response.status}`);
  return (await response.json()).text;
};
