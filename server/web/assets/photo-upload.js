// Before photos are sent, converts those to JPEG that the server would refuse: HEIC, AVIF, and files that are too large.
// A file that this browser cannot decode is sent as it is, and the server says how to convert it.

/** Twice the largest size that is served. */
const SIDE = 3200;
const QUALITY = 0.92;
/** Room for a form's other fields and the headers of its files. */
const FORM_OVERHEAD_BYTES = 1024 * 1024;

const input = document.querySelector('input[data-size-limits]');
const uploading = document.getElementById('uploading');
const [fileBytesMax, formBytesMax] = input.dataset.sizeLimits.split(' ').map(Number);
let isPreparing = false;

// HEIC is left out, because Safari converts it by itself unless it is listed.
input.accept += ',image/avif';

input.form.addEventListener('submit', async (event) => {
  event.preventDefault();
  if (isPreparing) return;
  isPreparing = true;
  uploading.hidden = false;
  const files = [...input.files];
  let bytes = files.reduce((sum, file) => sum + file.size, FORM_OVERHEAD_BYTES);
  const prepared = new DataTransfer();
  // One at a time, because a decoded photo takes much of a phone's memory.
  for (const file of files) {
    const ready = await prepare(file, bytes > formBytesMax).catch(() => file);
    bytes += ready.size - file.size;
    prepared.items.add(ready);
  }
  if (files.some((file, at) => file !== prepared.files[at])) input.files = prepared.files;
  isPreparing = false;
  input.form.submit();
});

addEventListener('pageshow', () => { uploading.hidden = true; });

async function prepare(file, isFormTooLarge) {
  // HEIC and AVIF begin with this box, whatever the file's name and type say.
  const isHeif = (await file.slice(4, 8).text()) === 'ftyp';
  return isHeif || isFormTooLarge || file.size > fileBytesMax ? toJpeg(file) : file;
}

/** Upright, and with white behind what is transparent. */
async function toJpeg(file) {
  const bitmap = await createImageBitmap(file);
  const scale = Math.min(1, SIDE / Math.max(bitmap.width, bitmap.height));
  const canvas = document.createElement('canvas');
  canvas.width = Math.max(1, Math.round(bitmap.width * scale));
  canvas.height = Math.max(1, Math.round(bitmap.height * scale));
  const context = canvas.getContext('2d');
  context.fillStyle = 'white';
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.imageSmoothingQuality = 'high';
  context.drawImage(bitmap, 0, 0, canvas.width, canvas.height);
  bitmap.close();
  const jpeg = await new Promise((resolve) => canvas.toBlob(resolve, 'image/jpeg', QUALITY));
  return jpeg ? new File([jpeg], file.name, { type: jpeg.type }) : file;
}
