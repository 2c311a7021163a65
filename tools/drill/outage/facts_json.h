// The facts of an outage as JSON: what the HTML report shows, for programs.

#ifndef QUORATE_TOOLS_DRILL_OUTAGE_FACTS_JSON_H_
#define QUORATE_TOOLS_DRILL_OUTAGE_FACTS_JSON_H_

#include "tools/common/text.h"
#include "tools/drill/outage/facts.h"

namespace quorate::tools {

Json FactsJson(const OutageFacts& facts);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_DRILL_OUTAGE_FACTS_JSON_H_
