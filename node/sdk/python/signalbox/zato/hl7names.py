"""The names of common HL7 v2 fields and components, in the order of their numbers.

A field's data type follows a colon, a leading * marks a repeating field, and - is a withdrawn one.
"""

from typing import NamedTuple


class Field(NamedTuple):
    number: int
    datatype: str = ""
    repeats: bool = False


_SEGMENTS = {
    "MSH": """field_separator encoding_characters sending_application:HD sending_facility:HD receiving_application:HD
        *receiving_facility:HD date_time_of_message security message_type:MSG message_control_id processing_id:PT version_id:VID
        sequence_number continuation_pointer accept_acknowledgment application_acknowledgment_type country_code *character_set""",
    "MSA": "acknowledgment_code message_control_id - expected_sequence_number",
    "EVN": "- recorded_date_time date_time_planned_event event_reason_code:CWE *operator_id:XCN event_occurred event_facility:HD",
    "PID": """set_id_pid - *patient_identifier_list:CX - *patient_name:XPN *mothers_maiden_name:XPN date_time_of_birth
        administrative_sex:CWE - *race:CWE *patient_address:XAD - - - primary_language:CWE marital_status:CWE religion:CWE
        patient_account_number:CX - - *mothers_identifier:CX *ethnic_group:CWE birth_place multiple_birth_indicator birth_order
        *citizenship:CWE veterans_military_status:CWE - patient_death_date_and_time patient_death_indicator""",
    "NK1": "set_id_nk1 *name:XPN relationship:CWE *address:XAD - - contact_role:CWE start_date end_date",
    "PV1": """set_id_pv1 patient_class:CWE assigned_patient_location:PL admission_type:CWE preadmit_number:CX
        prior_patient_location:PL *attending_doctor:XCN *referring_doctor:XCN *consulting_doctor:XCN hospital_service:CWE
        temporary_location:PL preadmit_test_indicator:CWE re_admission_indicator:CWE admit_source:CWE *ambulatory_status:CWE
        vip_indicator:CWE *admitting_doctor:XCN patient_type:CWE visit_number:CX - - - - - - - - - - - - - - - -
        discharge_disposition:CWE - - - - - - - admit_date_time discharge_date_time""",
    "AL1": """set_id_al1 allergen_type_code:CWE allergen_code_mnemonic_description:CWE allergy_severity_code:CWE
        *allergy_reaction_code""",
    "DG1": "set_id_dg1 - diagnosis_code_dg1:CWE - diagnosis_date_time diagnosis_type:CWE",
    "ORC": """order_control placer_order_number:EI filler_order_number:EI placer_order_group_number:EI order_status response_flag
        - - date_time_of_order_event""",
    "OBR": """set_id_obr placer_order_number:EI filler_order_number:EI universal_service_identifier:CWE - - observation_date_time
        observation_end_date_time - - - - - - - - - - - - - results_rpt_status_chng_date_time - diagnostic_serv_sect_id result_status""",
    "OBX": """set_id_obx value_type observation_identifier:CWE - *observation_value units:CWE reference_range
        *interpretation_codes:CWE probability *nature_of_abnormal_test observation_result_status - - date_time_of_the_observation""",
    "NTE": "set_id_nte source_of_comment *comment comment_type:CWE",
}

_COMPONENTS = {
    "CWE": "identifier text name_of_coding_system alternate_identifier alternate_text name_of_alternate_coding_system",
    "CX": "id_number identifier_check_digit check_digit_scheme assigning_authority identifier_type_code assigning_facility",
    "EI": "entity_identifier namespace_id universal_id universal_id_type",
    "HD": "namespace_id universal_id universal_id_type",
    "MSG": "message_code trigger_event message_structure",
    "PL": "point_of_care room bed facility location_status person_location_type building floor",
    "PT": "processing_id processing_mode",
    "VID": "version_id",
    "XAD": "street_address other_designation city state_or_province zip_or_postal_code country address_type",
    "XCN": "person_identifier family_name given_name",
    "XPN": "family_name given_name second_and_further_given_names_or_initials_thereof suffix prefix - name_type_code",
}


def _numbered(names: str) -> dict[str, Field]:
    parts = ((number, *word.partition(":")) for number, word in enumerate(names.split(), 1) if word != "-")
    return {name.lstrip("*"): Field(number, datatype, name[0] == "*") for number, name, _, datatype in parts}


FIELDS = {segment: _numbered(names) for segment, names in _SEGMENTS.items()}
COMPONENTS = {datatype: {name: field.number for name, field in _numbered(names).items()} for datatype, names in _COMPONENTS.items()}
