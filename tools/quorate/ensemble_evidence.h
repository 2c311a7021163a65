// Asks the servers of a list for their ensembles; see one_ensemble.h.

#ifndef QUORATE_TOOLS_QUORATE_ENSEMBLE_EVIDENCE_H_
#define QUORATE_TOOLS_QUORATE_ENSEMBLE_EVIDENCE_H_

#include <functional>
#include <string>

#include "broker/client/client_options.h"
#include "coord/client/admin.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/quorate/one_ensemble.h"

namespace quorate::tools {

// Asks all endpoints at once, for `options.timeout_ms` at most. It waits for no
// other after an answer that `is_enough`.
ServerAnswers AskMembersForEnsemble(
    client::AdminOptions options,
    const std::function<bool(const coord::v1::StatusResponse&)>& is_enough);

// The same for brokers. It ends once one is of the ensemble `wanted`.
ServerAnswers AskBrokersForEnsemble(broker::ClientOptions options,
                                    const std::string& wanted);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_ENSEMBLE_EVIDENCE_H_
