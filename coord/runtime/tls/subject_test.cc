#include "coord/runtime/tls/subject.h"

#include <string>

#include "coord/runtime/tls/openssl.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(SubjectTest, PrintsWhatJava17Prints) {
  const openssl::Owned<X509_NAME, X509_NAME_free> name(X509_NAME_new());
  const auto add = [&](const char* type, const char* value, int set = 0) {
    ASSERT_EQ(X509_NAME_add_entry_by_txt(
                  name.get(), type, MBSTRING_UTF8,
                  reinterpret_cast<const unsigned char*>(value), -1, -1, set),
              1);
  };
  add("DC", "org");
  add("C", "DE");
  add("street", "Weg 1");
  add("O", "Größe, Inc.");
  add("OU", "a=b#c");
  add("title", " x ");
  add("CN", " a ");
  add("UID", "u", /*set=*/-1);
  add("serialNumber", "7");
  add("emailAddress", "a@b");
  EXPECT_EQ(
      ToJavaForm(*name),
      R"(1.2.840.113549.1.9.1=#1603614062,2.5.4.5=#130137,CN=\ a\ +UID=u,)"
      R"(2.5.4.12=#0c03207820,OU=a\=b\#c,O=Größe\, Inc.,)"
      "STREET=Weg 1,C=DE,DC=org");
}

}  // namespace
}  // namespace quorate
