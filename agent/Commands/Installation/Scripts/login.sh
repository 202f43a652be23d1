# For any POSIX shell, as whoever logs in: whether root's work can be done, and which of its addresses ssh came to.
if [ "$(id -u)" = 0 ]; then echo ':: as root'
elif ! command -v sudo >/dev/null; then echo ":: refused $(id -un) is not root, and there is no sudo"
elif sudo -n true 2>/dev/null; then echo ':: as sudo'
else echo ":: refused $(id -un) may not use sudo without a password"
fi
command -v bash >/dev/null || echo ':: refused there is no bash'
echo ":: ssh ${SSH_CONNECTION:-}"
