# By themselves, because the wrapper of a run links these and no other types.
hansa_library(hansa_reasons
  SOURCES mount_path.cpp old_sentence_table.cpp old_sentences.cpp reason.cpp reason_sentences.cpp reason_slots.cpp stated_reason.cpp
    ${HANSA_GENERATED}/messages/table.cpp)
set_source_files_properties(${HANSA_GENERATED}/messages/table.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

hansa_library(hansa_types SOURCES api.cpp architecture.cpp array.cpp closed_port.cpp crypto.cpp datasets.cpp feature_choices.cpp hex.cpp host_list.cpp ids.cpp job_rights.cpp missing_results.cpp money.cpp offer_figures.cpp platform_user.cpp records.cpp resources.cpp site.cpp time.cpp translation.cpp utf8.cpp variants.cpp modules.cpp words.cpp
  LINKS hansa_cards hansa_option_texts hansa_reasons)

# The wrapper needs these too.
hansa_library(hansa_cards SOURCES cards.cpp)
hansa_library(hansa_option_texts SOURCES option_texts.cpp)
