// A phone's browser hides printing in its menus.

document.getElementById('print').addEventListener('click', () => print());
