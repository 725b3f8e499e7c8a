// Tells the thread sanitizer how CAF orders threads. Linked into hansad for that sanitizer alone.
//
// The distribution's CAF is built without it, so a message through a mailbox would look like a race. Suppressing all
// that passes through CAF would hide every race of an actor. So these functions take the place of CAF's, state the
// order, and call CAF's own. Their names are those of CAF 0.17.
#include <dlfcn.h>
#include <sanitizer/tsan_interface.h>

#define ENQUEUE \
  "_ZN3caf15scheduled_actor7enqueueESt10unique_ptrINS_15mailbox_elementENS_6detail8disposerEEPNS_14execution_unitE"
#define ACTIVATE "_ZN3caf15scheduled_actor8activateEPNS_14execution_unitE"
#define REACTIVATE "_ZN3caf15scheduled_actor10reactivateERNS_15mailbox_elementE"
#define DEREF "_ZNK3caf11ref_counted5derefEv"
#define RELEASE "_ZN3caf21intrusive_ptr_releaseEPNS_19actor_control_blockE"
#define BOUNCE "_ZNK3caf6detail20sync_request_bouncerclERKNS_15mailbox_elementE"

void caf_enqueue(void* actor, void** message, void* unit) asm(ENQUEUE);
bool caf_activate(void* actor, void* unit) asm(ACTIVATE);
int caf_reactivate(void* actor, void* message) asm(REACTIVATE);
void caf_deref(void* object) asm(DEREF);
void caf_release(void* actor) asm(RELEASE);
void caf_bounce(void* bouncer, void* message) asm(BOUNCE);

namespace {

template <class Function>
Function* of_caf(Function& /*ours*/, const char* name) {
  return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

// An actor's turn comes after its earlier turns, and after the sending of its messages.
template <class Turn>
auto in_order(void* actor, Turn* turn, void* argument) {
  __tsan_acquire(actor);
  const auto result = turn(actor, argument);
  __tsan_release(actor);
  return result;
}

}  // namespace

void caf_enqueue(void* actor, void** message, void* unit) {
  static auto* const original = of_caf(caf_enqueue, ENQUEUE);
  __tsan_release(actor);
  __tsan_release(*message);
  original(actor, message, unit);
}

bool caf_activate(void* actor, void* unit) {
  static auto* const original = of_caf(caf_activate, ACTIVATE);
  return in_order(actor, original, unit);
}

int caf_reactivate(void* actor, void* message) {
  static auto* const original = of_caf(caf_reactivate, REACTIVATE);
  return in_order(actor, original, message);
}

// The last owner of a message destroys it after the others have let go.
void caf_deref(void* object) {
  static auto* const original = of_caf(caf_deref, DEREF);
  __tsan_release(object);
  __tsan_acquire(object);
  original(object);
}

// So does the last owner of an actor.
void caf_release(void* actor) {
  static auto* const original = of_caf(caf_release, RELEASE);
  __tsan_release(actor);
  __tsan_acquire(actor);
  original(actor);
}

// An actor that ends empties its mailbox, also of messages that were sent during its last turn.
void caf_bounce(void* bouncer, void* message) {
  static auto* const original = of_caf(caf_bounce, BOUNCE);
  __tsan_acquire(message);
  original(bouncer, message);
}
