// Keeps a statically linked gyre from loading the plugins that a machine's nsswitch.conf and openssl.cnf name: they are
// made for that machine's glibc, and may crash in another.
#include <nss.h>
#include <openssl/crypto.h>

namespace {

[[gnu::constructor]] void UseNoPlugins() {
  __nss_configure_lookup("passwd", "files");
  __nss_configure_lookup("group", "files");
  __nss_configure_lookup("hosts", "files dns");
  OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, nullptr);
}

}  // namespace
