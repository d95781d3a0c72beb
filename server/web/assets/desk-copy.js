// Copies a new secret. Browsers have a clipboard only for secure origins.

const button = document.getElementById('copy');
if (button && navigator.clipboard) {
  button.hidden = false;
  button.addEventListener('click', async () => {
    await navigator.clipboard.writeText(document.getElementById('secret').textContent);
    document.getElementById('copied').textContent = button.dataset.done;
  });
}
