/** Browser script of the /docs page. Each form sends its request and shows the response underneath. */
export const DOCS_SCRIPT = `
document.addEventListener('submit', async (event) => {
  event.preventDefault();
  const form = event.target;
  const shown = form.querySelector('output');
  const query = new URLSearchParams();
  let path = form.dataset.path;
  for (const field of form.querySelectorAll('input')) {
    if (field.dataset.in === 'path') path = path.replace(field.name, encodeURIComponent(field.value));
    else if (field.value !== '') query.set(field.name, field.value);
  }
  const body = form.querySelector('textarea')?.value;
  shown.textContent = '…';
  try {
    const response = await fetch(query.size > 0 ? path + '?' + query : path, { method: form.dataset.method, body });
    const text = await response.text();
    let json = null;
    try { json = JSON.stringify(JSON.parse(text), null, 2); } catch {}
    shown.textContent = response.status + ' ' + response.statusText + '\\n' + (json ?? text);
  } catch (error) {
    shown.textContent = String(error);
  }
});
`;
