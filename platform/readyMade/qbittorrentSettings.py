# Edits the settings file of qBittorrent. `configure` of qbittorrent.ts has the values.

import base64, configparser, hashlib, os, pathlib

file = pathlib.Path("/config/qBittorrent/qBittorrent.conf")
settings = configparser.RawConfigParser(delimiters="=", strict=False)
settings.optionxform = str
settings.read(file if file.exists() else "/defaults/qBittorrent.conf", "utf-8")

def put(section, key, value, replaces=True):
    key = key.replace("/", "\\")
    if not settings.has_section(section):
        settings.add_section(section)
    if replaces or not settings.has_option(section, key):
        settings.set(section, key, value)

def text(variable):
    value = os.environ.get(variable, "").replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")
    return '"' + ("@" if value.startswith("@") else "") + value + '"'

salt = os.urandom(16)
digest = hashlib.pbkdf2_hmac("sha512", os.environ["ADMIN_PASSWORD"].encode(), salt, 100000)
hashed = b":".join(map(base64.b64encode, [salt, digest])).decode()
put("Preferences", "WebUI/Password_PBKDF2", '"@ByteArray(' + hashed + ')"', False)
put("Preferences", "WebUI/AuthSubnetWhitelistEnabled", "false")
put("Preferences", "WebUI/CSRFProtection", "true")
# The proxy of the login connects from 127.0.0.1.
put("Preferences", "WebUI/LocalHostAuth", "__LOCALHOST_AUTH__")
if os.access("/media", os.W_OK):
    put("BitTorrent", "Session/DefaultSavePath", "__DOWNLOADS__", False)
    os.makedirs("__DOWNLOADS__", exist_ok=True)
if "SOCKS5_HOST" in os.environ:
    put("Network", "Proxy/Type", "SOCKS5")
    put("Network", "Proxy/IP", text("SOCKS5_HOST"))
    put("Network", "Proxy/Port", str(int(os.environ.get("SOCKS5_PORT", 1080))))
    put("Network", "Proxy/AuthEnabled", str("SOCKS5_USERNAME" in os.environ).lower())
    put("Network", "Proxy/Username", text("SOCKS5_USERNAME"))
    put("Network", "Proxy/Password", text("SOCKS5_PASSWORD"))
    for key in "HostnameLookupEnabled", "Profiles/BitTorrent", "Profiles/Misc", "Profiles/RSS":
        put("Network", "Proxy/" + key, "true")
    # The first start copies the second key over HostnameLookupEnabled.
    for key in "ProxyPeerConnections", "ProxyHostnameLookup":
        put("BitTorrent", "Session/" + key, "true")
file.parent.mkdir(exist_ok=True)
new = file.with_suffix(".edited")
with new.open("w", encoding="utf-8") as output:
    settings.write(output, space_around_delimiters=False)
new.replace(file)
